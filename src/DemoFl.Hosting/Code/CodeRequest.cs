using DemoFl.JobCode;
using DemoFl.Privacy;
using DemoFl.Storage;
using DemoFl.V1;

namespace DemoFl.Hosting.Code;

/// <summary>Words the request for one version of code. Its terms are the hash.</summary>
internal static class CodeRequest
{
    public static OwnerRequest Of(CodeArchive code, JobBrief job, SandboxKind sandbox)
    {
        string sent = code.HasFunctions ? "results" : "update";
        var finding = new RequestFinding(
            Risk.High,
            $"Approved code is trusted with your data. It can write records into its {sent} while the other sites send zeros. "
                + (
                    sandbox == SandboxKind.None
                        ? "Without a sandbox, it can also use the network, read your keys and other datasets, and change approvals."
                        : "The sandbox does not prevent that."
                ),
            "Approve only if a programmer whom you trust has read the code, on the owner's page or with --show."
        );
        var summary = code.HasFunctions
            ? new RequestSummary(finding, "The part of the dataset that each job asks for", Columns: [])
            {
                Answers = "The analyst and the server's users get the functions' results.",
                Also = "Approval covers this version of the code. Each job that calls it needs an approval too, or an approved project.",
            }
            : new RequestSummary(finding, "The whole dataset", Columns: [])
            {
                Answers = "The analyst, the server's users and the other sites get the model.",
                Also = "Approval covers every job with this code. Its hyperparameters and start file are input that nobody reviews.",
            };
        return new OwnerRequest(
            RequestKind.Code,
            code.Hash,
            $"{(code.HasFunctions ? "Site functions" : "Training code")} {code.Hash[..12]}"
        )
        {
            // An approval that was given for a sandbox does not hold without one.
            Version = $"{sandbox}",
            Author = job.Author,
            Purpose = job.Purpose,
            Summary = summary,
            Details = [$"SHA-256: {code.Hash}", $"The node starts {code.Entry}.", "Files:", .. code.Files.Keys.Select(name => $" {name}")],
        };
    }
}
