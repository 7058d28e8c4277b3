using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Storage;

namespace DemoFl.Sites;

/// <summary>The checks of an announcement that training code and site functions share. None of them depends on the rows.</summary>
internal static class CodeAdmission
{
    public const string NoTable = "the job has a schema, and its owner does not offer this dataset as a table; leave schema out";

    /// <summary>The node's datasets in the job's runtime. A rehearsal has only its user's interpreters, whichever the job names.</summary>
    /// <exception cref="NodeRefusedException">The owner has not defined that runtime.</exception>
    public static DataSettings InRuntime(SiteSettings host, JobOffer offer)
    {
        string name = offer.Terms.Runtime;
        if (name is not "" && host.Rehearsal is null)
        {
            string shown = TextTable.Printable(name);
            string reason = $"the job's code is for the runtime '{shown}'; to review and run it, define that under runtimes";
            return host.Data.In(name) ?? throw new Holdup($"it has no runtime '{shown}'").ToException(host.Name, reason);
        }

        if (!host.Data.Code.HasInterpreter && host.Data.HasInterpreter)
        {
            var holdup = new Holdup("it has only named runtimes; set runtime in the job");
            throw holdup.ToException(host.Name, "the job names no runtime; to review and run its code, define the runtime 'default'");
        }

        return host.Data;
    }

    /// <summary>Refuses a job whose code could evade a limit of the policy.</summary>
    /// <param name="host">The node.</param>
    /// <param name="offer">The job.</param>
    /// <param name="data">The full path of the code's dataset; null if the code is the party's own.</param>
    /// <param name="handsOverTable">Whether the node reads the data, so that the code gets only the allowed columns.</param>
    /// <exception cref="NodeRefusedException">The policy has such a limit.</exception>
    public static void RequireEnforceable(SiteSettings host, JobOffer offer, string? data, bool handsOverTable)
    {
        const string Told = "its policy has a limit that cannot be enforced on a job's code";
        bool couldOpenFile = !handsOverTable || (data is not null && InRuntime(host, offer).Code.Sandbox == SandboxKind.None);
        var exposed = data is null ? [] : InRuntime(host, offer).ExposedBy(data);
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

        if (host.Data.ServiceNamed(offer.Dataset) is not null && !ServiceForwarder.Supports(InRuntime(host, offer).Code))
        {
            throw Refusal(host.Name, "the job's runtime cannot confine code to a data service there; set runtime to another one");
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

    /// <summary>Writes the start of a job's code to the node log.</summary>
    public static void LogStart(SiteSettings host, JobOffer offer, CodeArchive code, string data)
    {
        string sandbox = InRuntime(host, offer).Code.Isolation.ToLowerInvariant();
        var note = RecordNote.Code(offer.Run, code.Hash, data, sandbox);
        Array.ForEach(host.Owner.OpenRecords(), record => record.Require(note));
    }

    public static NodeRefusedException CannotUnpack(string node, Exception cause) =>
        new Holdup("it cannot unpack the job's code").ToException(node, Refusals.Line(cause).TrimEnd('.'));

    public static NodeRefusedException Refusal(string node, string reason) => new Holdup(reason).ToException(node, reason);
}
