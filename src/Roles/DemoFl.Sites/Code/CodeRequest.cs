using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Privacy;
using DemoFl.Storage;
using DemoFl.V1;

namespace DemoFl.Sites;

/// <summary>Words the request for one version of code. Its terms begin with the hash.</summary>
internal static class CodeRequest
{
    public static Ask Of(CodeArchive code, JobBrief job, CodeSettings runtime)
    {
        string sent = code.HasFunctions ? "results" : "update";
        var finding = new RequestFinding(
            Risk.High,
            $"Approved code is trusted with your data. It can write records into its {sent} while the other sites send zeros. "
                + (
                    runtime.Sandbox == SandboxKind.None
                        ? "Without a sandbox, it can also use the network, read your keys and other datasets, and change approvals."
                        : "The sandbox does not prevent that."
                ),
            "Approve only if a programmer whom you trust has read the code, on the owner's page or with --show."
        );
        var summary = code.HasFunctions
            ? new RequestSummary(finding, "The part of the dataset that each job asks for", Columns: [])
            {
                Answers = "The analyst and the server's users get the functions' results.",
                Also = "Approval covers this version of the code, also in later jobs. Outside a project, you still decide on each job.",
            }
            : new RequestSummary(finding, "The whole dataset", Columns: [])
            {
                Answers = "The analyst, the server's users and the other sites get the model.",
                Also = "Approval covers every job with this code. Its hyperparameters and start file are input that nobody reviews.",
            };
        var request = new Ask(
            AskKind.Code,
            TermsOf(code, runtime),
            $"{(code.HasFunctions ? "Site functions" : "Training code")} {code.Hash[..12]}"
        )
        {
            // An approval that was given for one kind of isolation does not hold for another, nor for another service or account.
            Version = runtime.Service is { } service ? $"{runtime.Isolation} {service.Id}" : runtime.Isolation,
            Author = job.Author,
            Purpose = job.Purpose,
            Summary = summary,
            Details = [$"SHA-256: {code.Hash}", StartOf(code, runtime), "Files:", .. code.Files.Keys.Select(name => $" {name}")],
        };
        return ServiceReview.AddTo(request, runtime.Service);
    }

    public static bool LacksSandbox(Ask code) => code.Version.StartsWith(nameof(SandboxKind.None), StringComparison.Ordinal);

    /// <summary>
    /// Each kind of isolation has a request of its own, so that a job in one runtime does not undo the approval of a job in another.
    /// The terms of the two usual kinds are the hash alone.
    /// </summary>
    private static string TermsOf(CodeArchive code, CodeSettings runtime) =>
        runtime is { Isolation: nameof(SandboxKind.Bubblewrap) } or { Isolation: nameof(SandboxKind.None), Name: "" }
            ? code.Hash
            : $"{code.Hash}-{runtime.Isolation}";

    private static string StartOf(CodeArchive code, CodeSettings runtime) =>
        runtime.IsListed
            ? $"The node starts {code.Entry}, in any of your runtimes whose isolation is {runtime.Isolation.ToLowerInvariant()}."
            : $"The node starts {code.Entry}.";
}
