using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Sites;

/// <summary>
/// Tells an owner that their consent reveals more than they may think. The state folder remembers each notice, so it appears only once.
/// </summary>
/// <param name="owner">The policy and the state folder.</param>
/// <param name="node">The node's name.</param>
/// <param name="named">The tasks of <c>--allow</c>.</param>
internal sealed class ConsentNotices(DataOwner owner, string node, IReadOnlyList<string> named)
{
    /// <summary>An institution's entry in the latch. No dataset has this name, so a node with the same folder is not affected.</summary>
    private const string OwnJobs = "(institution)";

    /// <summary>Whether the owner reads what each job reveals before approving it, and so needs no notice about a single job.</summary>
    public bool ApprovesJobs { get; init; }

    private string Folder => OwnerFolder.PathOf(owner.State, node);

    private string[] Allowed => [.. named.Union(owner.Subjects).Order(StringComparer.Ordinal)];

    /// <summary>Reviews the allowed tasks, for the datasets with these names.</summary>
    public void AtStart(IEnumerable<string> datasets)
    {
        var exact = Allowed.Select(Declarations.Find).OfType<Declaration>().Where(declared => declared.ShowsSingleRows);
        foreach (var declared in !ApprovesJobs && datasets.Any(IsStrict) ? exact : [])
        {
            TellOnce(
                NodeCodes.ExactAnswersAllowed,
                declared.Task,
                $"allowing {declared.Task} includes exact answers without a minimum count, which can show the server a single row. "
                    + $"See `demofl node policy explain {declared.Task}`. To answer only with noise, set `level: dp` in a policy."
            );
        }

        if (owner.Policy?.DataShare < 1 && Allowed.Except([Declarations.Training]).Any())
        {
            TellOnce(
                NodeCodes.DataShareOnlyTraining,
                node,
                "data-share limits only training. The queries that you allow read all rows; offer a smaller table to limit them."
            );
        }

        string[] open = [.. Allowed.Intersect(TreeDeclarations.All.Select(declared => declared.Task)).Except([TreeDeclarations.Sealed])];
        if (Allowed.Contains(TreeDeclarations.Sealed) && open is not [])
        {
            TellOnce(
                NodeCodes.OpenTreesAllowed,
                node,
                $"{TreeDeclarations.Sealed} keeps a model from the server, but with {Prose.List(open)} allowed too, the server "
                    + $"can ask for the same model openly. To prevent that, allow only {TreeDeclarations.Sealed}.",
                open
            );
        }
    }

    /// <summary>Reviews a job that the node is about to join.</summary>
    public void AtJob(string? dataset, string model, bool hasEpsilon)
    {
        if (!IsStrict(dataset))
        {
            return;
        }

        if (!ApprovesJobs && Models.IsStandardized(model) && !hasEpsilon && owner.LevelOf(dataset) is null)
        {
            TellOnce(
                NodeCodes.ExactStandardization,
                node,
                "this job sets standardize, which sums each column exactly, without disclosure control. "
                    + $"{TrainingDeclarations.Standardisation.Caveat} To refuse such jobs, set `level: strict` in a policy."
            );
        }

        if (Allowed is not [] && (hasEpsilon || EpsilonLatch.In(Folder).IsSet(dataset)))
        {
            TellOnce(
                NodeCodes.ExactAnswersBesideEpsilon,
                dataset ?? "",
                $"{(dataset is null ? "your data" : $"the dataset '{dataset}'")} answers with an epsilon, and may also answer "
                    + $"{Prose.List(Allowed)} without one. No epsilon covers those answers. To refuse them, set `level: dp` in a policy.",
                Allowed
            );
        }
    }

    /// <summary>Reviews training on a table without an epsilon.</summary>
    public void AtExactTraining(string? dataset) =>
        TellOfExactTraining(dataset, "To read and decide each job first, pass --require-approval.");

    /// <summary>Reviews an institution's job. Its owner has started it, so training after a job with an epsilon is not refused.</summary>
    public void AtOwnJob(JobValues job, bool hasTable)
    {
        if (owner.Policy?.Refuses(JobFileFacts.Of(job)).Any() == true)
        {
            return;
        }

        bool hasEpsilon = job.Task.CostOf(job) is not null;
        bool trainsExactly = job.Task.DeclarationOf(job).TrainsWeights && !hasEpsilon;
        AtStart([DataSettings.Unnamed]);
        if (trainsExactly && hasTable)
        {
            TellOfExactTraining(dataset: null, "To refuse such jobs, set `level: dp` in a policy.");
        }

        try
        {
            AtJob(dataset: null, job.Standardize ? Models.Standardized(job.Model) : job.Model, hasEpsilon);
            var latch = EpsilonLatch.In(Folder);
            if (hasEpsilon)
            {
                latch.Set(OwnJobs);
            }
            else if (trainsExactly && latch.IsSet(OwnJobs) && !Allowed.Contains(Declarations.Training))
            {
                const string Text =
                    "this institution has joined a job with an epsilon, and this job trains without noise. No epsilon covers it. "
                    + "To refuse such jobs, set `level: dp` in a policy; to accept them, pass --allow training.";
                DiagnosticSink.Report(NodeCodes.ExactTrainingAfterEpsilon.Of(node, Text));
            }
        }
        catch (RecordException)
        {
            // With --no-log, an institution needs no writable state folder.
        }
    }

    /// <summary>Reviews <c>--no-book</c>, which suits only a user who owns all parties' data.</summary>
    public void WithoutLog(IEnumerable<Uri> servers)
    {
        if (servers.Any(server => !server.IsLoopback))
        {
            TellOnce(
                NodeCodes.NoDisclosureLog,
                node,
                "with --no-book, a remote server can compare answers to expose single rows, and no privacy budget is kept. "
                    + "Leave the option out, unless you own all parties' data."
            );
        }
    }

    private void TellOfExactTraining(string? dataset, string advice)
    {
        if (!ApprovesJobs && IsStrict(dataset) && !Allowed.Contains(Declarations.Training))
        {
            TellOnce(
                NodeCodes.ExactTraining,
                node,
                "level strict does not cover training. Its sums are exact, and can show the count of a rare category by class. " + advice
            );
        }
    }

    /// <summary>False if the owner refuses all exact answers, or has accepted that they may expose rows.</summary>
    private bool IsStrict(string? dataset) => owner.Policy?.MaxEpsilon is null && owner.LevelOf(dataset) is null or ProtectionLevel.Strict;

    /// <summary>Reports a notice, unless the owner has had one with this code and subject about the same allowed tasks.</summary>
    private void TellOnce(DiagnosticCode code, string subject, string text, params string[] tasks)
    {
        string id = Ask.IdOf($"{code.Name}\n{subject}\n{string.Join(' ', tasks)}");
        string path = Path.Combine(owner.State, "notices", $"{node}-{id}.txt");
        if (File.Exists(path))
        {
            return;
        }

        var notice = code.Of(subject, text);
        DiagnosticSink.ReportAgain(notice);
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, $"{notice}\n");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The notice is then shown again.
        }
    }
}
