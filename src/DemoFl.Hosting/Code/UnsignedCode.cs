using DemoFl.JobCode;
using DemoFl.Node.Owner;

namespace DemoFl.Hosting.Code;

/// <summary>
/// The owner's decision on a round that does not sign the terms of its training code. An earlier node or server causes such rounds, but a
/// node cannot tell them from a dishonest server's, so nothing that the server says counts here.
/// </summary>
internal static class UnsignedCode
{
    /// <summary>An approval of release 7 or before was given for such rounds, and holds unless the policy says otherwise.</summary>
    public static bool IsAccepted(OwnerPolicy? policy, CodeRun run)
    {
        if (policy?.SignedCode is { } isRequired)
        {
            return !isRequired;
        }

        if (run.Terms.Store.WasAsked(run.Terms.Request))
        {
            return false;
        }

        string text =
            $"the rounds of run {run.Offer.Run} do not sign the terms of its code, so a dishonest server could give the other sites other "
            + "code, and read this site's update. The node answers, because the code was approved under an earlier release. "
            + "To refuse such rounds, put `signed-code: true` into the policy";
        DiagnosticSink.Report(TrainingCodes.CodeTermsUnsigned.Of($"{run.Offer.Run}", text).Within(run.Terms.Node));
        return true;
    }
}
