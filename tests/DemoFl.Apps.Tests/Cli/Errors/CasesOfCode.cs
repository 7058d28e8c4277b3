using static DemoFl.Cli.Tests.Errors.Bad;

namespace DemoFl.Cli.Tests.Errors;

/// <summary>Rows of the error table about a job's own code.</summary>
internal static class CasesOfCode
{
    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        ["There is no folder {folder}. Set code to the folder of the training code."] = f => Submit(f, f["absent"]),
        [
            "The code has neither train.py nor trainer.py, and no site functions in sites.py or sites.R. "
                + "Give its main file one of these names."
        ] = f => Submit(f, f.Path),
        ["The code has both sites.py and sites.R, and a job runs one language. Put each into a folder of its own."] = f =>
            Submit(f, CodeInBothLanguages(f)),
        [
            "The code has {file}, which makes it training code, and task is functions. "
                + "Set code to a folder with sites.py or sites.R, and without that file."
        ] = f => ["job", "submit", "--server=http://127.0.0.1:0", "--set=task=functions", $"--set=code={CodeWith(f, "train.py")}"],
        [
            "The code has site functions in {file}, and task is {task}. "
                + "Open the job from a driver, or name the training code train.py or trainer.py."
        ] = f => Submit(f, CodeWith(f, "sites.py")),
        ["The code is neither a folder nor an intact archive of one. Set code to the folder of the training code."] = f =>
            Submit(f, f.Write("train.py", "pass")),
        ["The code has more than 1 MiB, {n} files or {n} lines. List data and results in its .gitignore."] = f =>
            Submit(f, CodeWith(f, "rows.csv", new string('\n', 50_000))),
        ["The code's file '{name}' {flaw}. Change it, move it out of the folder, or list it in .gitignore."] = f =>
            Submit(f, CodeWith(f, "model.pkl")),
        ["{key} is set, but the job's code defines its own loss. Leave it out."] = f => WithTable(f, "loss=huber"),
        ["level is {level}, which does not cover what a job's code does with its table. Leave level out."] = f =>
            WithTable(f, "level=strict"),
        ["The code cannot write the start model: {reason}."] = f =>
            [.. Submit(f, CodeWith(f, "train.py")), "--sandbox=none", "--code-python", f["absent"]],
        ["--sample-data lets a job's code write the start model. Set code in the job, and leave start out."] = f => Submit(f, "none"),
        ["{option} applies to a job's code, and needs {setting}. Leave it out."] = f => [.. NodeLine(f), "--sandbox=none"],
        ["{setting} is not NAME or NAME=VALUE. A name has letters, digits and underscores."] = f =>
            [.. Submit(f, CodeWith(f, "train.py")), "--code-env", "TOKEN secret"],
        ["{setting} names {name}, which DemoFl reserves for itself. Leave it out."] = f =>
            [.. Submit(f, CodeWith(f, "train.py")), "--code-env", "DEMOFL_DATA=other"],
        ["{option} and runtimes.default both describe the default runtime. Leave one of them out."] = f =>
            [.. NodeLine(f), $"--dataset=a=code:{f.Path}", "--code-python=python3", "--runtimes=default.python=python3"],
        ["{option} is for the default runtime, which has no interpreter. Set it in each named runtime instead."] = f =>
            [.. NodeLine(f), $"--dataset=a=code:{f.Path}", "--code-env=LEVEL=2", "--runtimes=a.python=python3"],
        ["--runtimes applies to a job's code, and needs a table or data given as code:PATH. Leave it out."] = f =>
            [.. NodeLine(f), "--runtimes=a.python=python3"],
        ["--runtimes is not NAME.KEY=VALUE. A runtime's name has {rule}."] = f => [.. NodeLine(f), "--runtimes=python3"],
        ["runtimes.{name}.{key} {flaw}."] = f => [.. NodeLine(f), "--runtimes=a.colour=red"],
        ["Data for a job's code needs `demofl node` with --code-python or --code-rscript, and without --count or --parts."] = f =>
            [.. NodeLine(f), $"--dataset=a=code:{f.Path}"],
        ["There is no {path}. Name the file or folder that the job's code reads."] = f =>
            [.. NodeLine(f), $"--dataset=a=code:{f["absent"]}", "--code-python=python3"],
        ["No runtime can confine a job's code to the service of {path}. Add one that runs on this machine."] = f =>
            [.. NodeLine(f), $"--dataset=a={ServiceIn(f)}", "--runtimes=a.python=python3", $"--runtimes=a.slurm.folder={f.Path}"],
        ["A data service is no table, and only a job's code can query it. Set code in the job, and leave schema out."] = f =>
            [
                "drive",
                $"--exchange={f.Path}",
                $"--set=code={CodeWith(f, "sites.py")}",
                $"--set=schema={f["schema.json"]}",
                .. Enumerable.Repeat($"--party={ServiceIn(f)}", 3),
            ],
        ["code is set, so each party needs data and no trainer. Use `demofl run` with --party PATH for each."] = f =>
            ["run", "--set=code=a", "--folder", f["run"]],
    };

    /// <summary>Each case fails before the command connects.</summary>
    private static string[] Submit(TemporaryFolder f, string code) =>
        ["job", "submit", "--server=http://127.0.0.1:0", $"--set=code={code}", "--sample-data", f.Path];

    private static string[] WithTable(TemporaryFolder f, string key) =>
        [.. Submit(f, CodeWith(f, "train.py")), $"--set=schema={f["schema.json"]}", $"--set={key}"];

    private static string ServiceIn(TemporaryFolder f) => $"service:{f.Write("service.yaml", "host: db.invalid\nport: 5432")}";

    private static string CodeInBothLanguages(TemporaryFolder f)
    {
        f.Write("sites.py", "");
        return CodeWith(f, "sites.R");
    }

    private static string CodeWith(TemporaryFolder f, string name, string text = "") => Path.GetDirectoryName(f.Write(name, text))!;
}
