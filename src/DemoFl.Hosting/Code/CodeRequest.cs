using DemoFl.Privacy;
using DemoFl.Storage;
using DemoFl.V1;

namespace DemoFl.Hosting.Code;

/// <summary>Words the request for one version of code. Its terms are the hash.</summary>
internal static class CodeRequest
{
    public static OwnerRequest Of(CodeArchive code, JobBrief job, SandboxKind sandbox)
    {
        var finding = new RequestFinding(
            Risk.High,
            "Approved code is trusted with your data. It can write records into its update while the other sites send zeros. "
                + (
                    sandbox == SandboxKind.None
                        ? "Without a sandbox, it can also use the network, read your keys and other datasets, and change approvals."
                        : "The sandbox does not prevent that."
                ),
            "Approve only if a programmer whom you trust has read the code, on the owner's page or with --show."
        );
        return new OwnerRequest(RequestKind.Code, code.Hash, $"Training code {code.Hash[..12]}")
        {
            // An approval that was given for a sandbox does not hold without one.
            Version = $"{sandbox}",
            Author = job.Author,
            Purpose = job.Purpose,
            Summary = new RequestSummary(finding, "The whole dataset", Columns: [])
            {
                Answers = "The analyst, the server's users and the other sites get the model.",
                Also = "Approval covers every job with this code. Its hyperparameters and start file are input that nobody reviews.",
            },
            Details = [$"SHA-256: {code.Hash}", $"The node starts {code.Entry}.", "Files:", .. code.Files.Keys.Select(name => $" {name}")],
        };
    }
}
