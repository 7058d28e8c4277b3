using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Reports;
using DemoFl.Jobs;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Backups;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl backup</c>: a run in one file, and a run of it.</summary>
internal static class BackupCommand
{
    public static Command Create() => new("backup", """
        Create, verify and restore tar backups of the committed state of a run, or of a server with all its jobs.

        A backup has the journal, the newest checkpoint, the server optimiser's state, the best model, results and the
        audit log. It has no keys or tokens: keep server.key, or the file that --key names, and rosters and tokens elsewhere.
        A restored run resumes from its committed rounds under a new run id.
        """)
    {
        CreateCreate(),
        CreateVerify(),
        CreateRestore(),
    };

    private static Command CreateCreate()
    {
        var (folder, file) = (FolderOf("RUN_DIR", "Run folder, or the folder of a --service server. The server may be running."), FileOf("Backup file to create; must not exist."));
        var json = Facts.JsonOption();
        var keep = new Option<int?>("--keep")
        {
            Description = "Treat FILE as a folder: add a backup that is named by its time, then delete all but the newest N. "
                + "Before a server's first job, write nothing and succeed.",
            HelpName = "N",
        };
        var command = new Command("create", """
            Back up a run's committed state. The server may be running.

            Example:
              demofl backup create runs/server backups/2026-11-20.tar
            """) { folder, file, keep, json };
        command.SetRefusingAction((parsed, _) =>
        {
            var (from, path) = (parsed.GetRequiredValue(folder).FullName, parsed.GetRequiredValue(file).FullName);
            var series = parsed.GetValue(keep) switch
            {
                null => null,
                < 1 => throw new CliException("--keep would leave no backup. Give 1 or more."),
                int count => new BackupSeries(path, count),
            };

            // A schedule may begin before the first job. After earlier backups, an unused folder means a lost volume, and is refused.
            if (series is { IsEmpty: true } && ServiceBackup.IsUnused(from))
            {
                Write(parsed, json, Array.Empty<JobBackup>(), $"No backup is needed yet, because {from} has never had a job.");
                return;
            }

            path = series?.Next ?? path;
            (string, string)[] named = series is null ? [] : [("file", path)];
            if (ServiceBackup.IsOf(from))
            {
                var jobs = Checked(
                    from, () => ServiceBackup.Create(from, path),
                    why => $"The jobs in {from} cannot be backed up: {why}. Replace the file with an intact copy, or delete its job.");
                Write(parsed, json, jobs, $"Backed up {Text(jobs)} in {path}.{BackupNotes.OfCreation(from)}", named);
                series?.Prune();
                return;
            }

            var facts = Checked(
                from, () => RunBackup.Create(from, path),
                reason => $"The run in {from} cannot be backed up: {reason}. Restore an earlier backup, or start another run.");
            string size = Bytes.Show(facts.Files.Sum(f => f.Bytes));
            Write(parsed, json, facts, $"Backed up {Text(facts)} in {path}, {size}.{BackupNotes.OfCreation(from)}", named);
            series?.Prune();
        });
        return command;
    }

    /// <summary>Makes a backup, and warns of a damaged audit log, which is saved all the same.</summary>
    private static T Checked<T>(string folder, Func<T> create, Func<string, string> refusal)
    {
        try
        {
            var made = create();
            if (File.Exists(Path.Combine(folder, AuditFile.Name)) && AuditTrail.Verify(folder).Problem is { } problem)
            {
                DiagnosticSink.Report(SetupCodes.BackupAuditBroken.Of($"the audit log is saved with a broken hash chain: {problem}."));
            }

            return made;
        }
        catch (InvalidDataException e)
        {
            throw new CliException(refusal(Refusals.Line(e).TrimEnd('.')), ExitCode.Usage, e);
        }
    }

    private static void WarnOf(IEnumerable<string> damaged, string folder)
    {
        foreach (string name in damaged)
        {
            string path = Path.Combine(folder, name);
            DiagnosticSink.Report(SetupCodes.BackupFileDamaged.Of(path, $"{path} was missing or damaged when the backup was made."));
        }
    }

    private static void WarnOfBudgets(IEnumerable<string> folders)
    {
        foreach (string folder in folders.Where(MaySpendAgain))
        {
            string text = $"the run in {folder} has an epsilon. If it went on after this backup, "
                + "running those rounds again spends more than that epsilon.";
            DiagnosticSink.Report(SetupCodes.BackupSpendsAgain.Of(folder, text));
        }
    }

    /// <summary>The rounds after the backup may have run already, and their noise is drawn afresh when they run again.</summary>
    internal static bool MaySpendAgain(string folder)
    {
        try
        {
            return RunReport.Read(Path.Combine(folder, RunReport.FileName)) is { Succeeded: false } report
                && report.Job.GetValueOrDefault(PrivateJob.Key, "0") != "0";
        }
        catch (InvalidDataException)
        {
            // The backup has a damaged report. The restore is complete, and has named the file.
            return false;
        }
    }

    private static Command CreateVerify()
    {
        var (file, json) = (FileOf("Backup file."), Facts.JsonOption());
        var command = new Command("verify", """
            Read a whole backup and verify that a run can resume from it.

            Example:
              demofl backup verify backups/2026-11-20.tar
            """) { file, json };
        command.SetRefusingAction((parsed, _) =>
        {
            string path = parsed.GetRequiredValue(file).FullName;
            if (IsOfService(path))
            {
                var jobs = ServiceBackup.Verify(path);
                Write(parsed, json, jobs, $"Verified: {Text(jobs)}.");
                return;
            }

            var facts = RunBackup.Verify(path);
            Write(parsed, json, facts, $"Verified: {Text(facts)}.");
        });
        return command;
    }

    private static Command CreateRestore()
    {
        var (file, folder, json) = (FileOf("Backup file."), FolderOf("NEW_DIR", "Run folder to restore into; must be new or empty."), Facts.JsonOption());
        var command = new Command("restore", """
            Restore a backup into a run folder. The run gets a new id, because nodes may have seen later rounds of the old one;
            committed rounds, model, term and round numbers carry over. If nodes have pinned the server's key, copy it into
            the folder or pass it to the server with --key.

            Example:
              demofl backup restore backups/2026-11-20.tar runs/restored
              demofl server job.yaml --folder runs/restored --resume
            """) { file, folder, json };
        command.SetRefusingAction((parsed, _) =>
        {
            var (from, path) = (parsed.GetRequiredValue(file).FullName, parsed.GetRequiredValue(folder).FullName);
            if (IsOfService(from))
            {
                var jobs = ServiceBackup.Restore(from, path);
                WarnOf(jobs.SelectMany(job => job.Damaged.Select(name => Path.Combine(ServiceBackup.Jobs, job.Name, name))), path);
                WarnOfBudgets(jobs.Select(job => Path.Combine(path, ServiceBackup.Jobs, job.Name)));
                string line = $"Restored {Text(jobs)}. Resume with: {ProgramName.Current} server --service ... --folder {path}";
                Write(parsed, json, jobs, line + BackupNotes.OfRestore(path), ("folder", path));
                return;
            }

            var (facts, run) = RunBackup.Restore(from, path);
            WarnOf(facts.Damaged, path);
            WarnOfBudgets([path]);
            Write(
                parsed, json, facts, $"Restored {Text(facts)} as run {run}. Resume with: {ProgramName.Current} server ... --folder {path} --resume",
                ("newRun", $"{run}"), ("folder", path));
        });
        return command;
    }

    private static bool IsOfService(string file) => File.Exists(file) && ServiceBackup.Is(file);

    private static Argument<DirectoryInfo> FolderOf(string name, string what) => new(name) { Description = what };

    private static Argument<FileInfo> FileOf(string what) => new("FILE") { Description = what };

    private static string Text(BackupFacts facts) =>
        $"run {facts.Run}, {facts.CommittedRounds} committed round{(facts.CommittedRounds == 1 ? "" : "s")}, term {facts.Term}, round number {facts.Round}";

    private static string Text(IReadOnlyList<JobBackup> jobs) => jobs.Count == 1 ? "1 job" : $"{jobs.Count} jobs";

    private static void Write(ParseResult parsed, Option<bool> json, BackupFacts facts, string line, params (string Key, string Value)[] more) =>
        Write(parsed, json, JsonOf(facts), line, more);

    private static void Write(ParseResult parsed, Option<bool> json, IReadOnlyList<JobBackup> jobs, string line, params (string Key, string Value)[] more) => Write(
        parsed, json, new JsonObject { ["jobs"] = new JsonArray([.. jobs.Select(j => (JsonNode)new JsonObject { ["job"] = j.Name, ["run"] = j.Run is null ? null : JsonOf(j.Run) })]) }, line, more);

    private static JsonObject JsonOf(BackupFacts facts) => new()
    {
        ["run"] = $"{facts.Run}", ["committedRounds"] = facts.CommittedRounds, ["term"] = facts.Term.Value, ["round"] = facts.Round.Value,
        ["model"] = $"{facts.Model}",
        ["files"] = new JsonArray([.. facts.Files.Select(f => (JsonNode)new JsonObject { ["name"] = f.Name, ["bytes"] = f.Bytes })]),
    };

    private static void Write(ParseResult parsed, Option<bool> json, JsonObject all, string line, (string Key, string Value)[] more)
    {
        foreach (var (key, value) in more)
        {
            all[key] = value;
        }

        Facts.Write(parsed, json, all, output => output.WriteLine(line));
    }
}
