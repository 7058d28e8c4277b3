using DemoFl.Hosting.Nodes;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Node.Trainers;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Storage;
using Microsoft.Extensions.Logging;

namespace DemoFl.Hosting.Code;

/// <summary>The open jobs with code at one node. A job keeps its process while others have their turns. Thread-safe.</summary>
internal sealed class CodeRuns(NodeHost host, ILoggerFactory logging) : IAsyncDisposable
{
    /// <summary>Bounds the processes and archives that a server can make a node hold.</summary>
    private const int MaxOpen = 8;

    public const string NoTable = "the job has a schema, and its owner does not offer this dataset as a table; leave schema out";

    private const string OnlyForCode = "its dataset is only for jobs that bring their code; set code in the job";

    private readonly Lock _gate = new();

    /// <summary>Least recently announced first.</summary>
    private readonly List<CodeRun> _open = [];
    private readonly List<Task> _closing = [];

    /// <summary>The job's code, which this call does not start; null if neither the job nor its dataset is for code.</summary>
    /// <exception cref="NodeRefusedException">Only one of them is, or the code is invalid, or the policy rules it out.</exception>
    public CodeRun? Open(JobOffer offer)
    {
        using var scope = _gate.EnterScope();
        CodeRun? run = null;
        try
        {
            run = FindOrCreate(offer);
            return run;
        }
        finally
        {
            // The announcement replaces any other of its run or number, also if it has no code or is refused.
            var alike = _open.FindAll(open => open.Offer.Run == offer.Run || open.Offer.Brief.Number == offer.Brief.Number);
            alike.FindAll(open => open != run).ForEach(Close);
        }
    }

    private CodeRun? FindOrCreate(JobOffer offer)
    {
        string spec = host.Data.Specs[offer.Dataset ?? DataSettings.Unnamed];
        if (offer.Terms.CodeSha256 is "")
        {
            return DataSettings.CodePathOf(spec) is null ? null : throw Refusal(host.Name, OnlyForCode);
        }

        bool asksForTable = TrainingTable.IsIn(offer);
        string? data = asksForTable ? host.Data.PathForCode(spec) : DataSettings.CodePathOf(spec);
        if (data is null || host.Data.Code.Python is null || host.Count > 1)
        {
            string offered = asksForTable ? "a table, without --count" : "the data as code:PATH";
            string remedy = $"the job brings its own code; to review and run it, set --code-python and offer {offered}";
            throw Holdup.NoCode.ToException(host.Name, remedy);
        }

        if (asksForTable && !Datasets.IsTable(spec))
        {
            throw Refusal(host.Name, NoTable);
        }

        RequireEnforceable(host, offer, data, asksForTable);
        var run = _open.Find(open => KeyOf(open.Offer) == KeyOf(offer)) ?? Create(offer, data);
        _open.Remove(run);
        if (_open.Count == MaxOpen)
        {
            Close(_open.Find(open => !open.IsRunning) ?? _open[0]);
        }

        _open.Add(run);
        run.Folder.PruneOthers(_open.Select(open => open.Folder));
        return run;

        static (RunId, uint, string?, string, string, string) KeyOf(JobOffer job) =>
            (job.Run, job.Brief.Number, job.Dataset, job.Terms.CodeSha256, job.Terms.StartSha256, job.Terms.Plan);
    }

    /// <summary>Ends the processes of the jobs that have ended, given by run id and job number.</summary>
    public void Close(Func<string, uint, bool> hasEnded)
    {
        using var scope = _gate.EnterScope();
        _open.FindAll(run => hasEnded($"{run.Offer.Run}", run.Offer.Brief.Number)).ForEach(Close);
    }

    /// <summary>Applies <see cref="DeletedJobFolders"/> to each dataset. The folders that open jobs use are left alone.</summary>
    public void RemoveState(Func<uint, bool> isGone)
    {
        string[] inUse;
        lock (_gate)
        {
            inUse = [.. _open.SelectMany(run => run.FoldersInUse)];
        }

        foreach (string data in host.Data.CodePaths)
        {
            try
            {
                var folders = new CodeStore(host.Owner.State, data).JobFolders(host.Name).Except(inUse);
                DeletedJobFolders.Sweep(folders, isGone, (host.Clock ?? TimeProvider.System).GetUtcNow());
            }
            catch (Exception e) when (Refusals.IsExpected(e))
            {
                // A folder has just been pruned, or the disk is full. The next notice or hour repeats the sweep.
            }
        }
    }

    /// <summary>Refuses a job whose code could evade a limit of the policy.</summary>
    /// <param name="host">The node.</param>
    /// <param name="offer">The job.</param>
    /// <param name="data">The full path of the code's dataset; null if the code is the party's own.</param>
    /// <param name="handsOverTable">Whether the node reads the data, so that the code gets only the allowed columns.</param>
    /// <exception cref="NodeRefusedException">The policy has such a limit.</exception>
    public static void RequireEnforceable(NodeHost host, JobOffer offer, string? data, bool handsOverTable)
    {
        const string Told = "its policy has a limit that cannot be enforced on a job's code";
        bool couldOpenFile = !handsOverTable || (data is not null && host.Data.Code.Sandbox == SandboxKind.None);
        var exposed = data is null ? [] : host.Data.ExposedBy(data);
        string? key = host.Owner.Policy switch
        {
            { Columns: not null } when couldOpenFile => "columns",
            { DataShare: not null } => "data-share",
            { MaxEpsilon: not null } => "max-epsilon",
            _ => exposed.Any(name => host.Owner.LevelOf(name) == ProtectionLevel.Dp) ? "level dp" : null,
        };
        if (key is not null)
        {
            string remedy = key == "columns" && handsOverTable ? "use the sandbox" : "offer this dataset from a node without it";
            throw new Holdup(Told).ToException(host.Name, $"{Told}, {key}; {remedy}");
        }

        if (offer.Terms.Noise?.Unit == PrivacyUnit.Record)
        {
            throw Refusal(host.Name, "an epsilon per record cannot be enforced on a job's code");
        }
    }

    /// <summary>The code that came with an announcement.</summary>
    /// <exception cref="NodeRefusedException">It is invalid, has another hash, or is for another task.</exception>
    public static CodeArchive ArchiveOf(string node, JobOffer offer)
    {
        try
        {
            var code = new CodeArchive(offer.Code.Span);
            if (code.Hash != offer.Terms.CodeSha256)
            {
                throw Refusal(node, "the code that the server sent does not have the job's hash");
            }

            // The owner has approved site functions only for jobs that are approved one by one.
            return code.HasFunctions == offer.Declaration.CallsFunctions()
                ? code
                : throw Refusal(node, "the code is not for the job's task");
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            throw CannotUnpack(node, e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Close((_, _) => true);
        await Task.WhenAll(_closing);
    }

    private void Close(CodeRun run)
    {
        _open.Remove(run);
        _closing.RemoveAll(closing => closing.IsCompleted);
        _closing.Add(run.DisposeAsync().AsTask());
    }

    private CodeRun Create(JobOffer offer, string data)
    {
        var code = ArchiveOf(host.Name, offer);
        try
        {
            return new CodeRun(host, offer, code, data, logging.CreateLogger<ExternalTrainer>());
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            throw CannotUnpack(host.Name, e);
        }
    }

    private static NodeRefusedException CannotUnpack(string node, Exception cause) =>
        new Holdup("it cannot unpack the job's code").ToException(node, Refusals.Line(cause).TrimEnd('.'));

    private static NodeRefusedException Refusal(string node, string reason) => new Holdup(reason).ToException(node, reason);
}
