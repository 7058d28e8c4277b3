namespace DemoFl.Jobs;

/// <summary>
/// The keys in a job's canonical text. It is a stored format: a run resumes only if its journal has the same text. A new key needs no
/// entry.
/// </summary>
internal static class CanonicalText
{
    private static readonly string[] Order = (
        "task level model start data schema loss class-weights partition standardize evaluate parties processes rounds fraction "
        + "leaders mode election intersect tenure on-leader-lost hybrid-keys heartbeat missed-beats layout ring compress k-min "
        + "averaging clip clip-min clip-max max-samples solver epochs batch lr momentum weight-decay proximal server-optimizer "
        + "server-lr strategy rule seed stop-accuracy stop-loss metrics evaluate-every best-by patience config election-window "
        + "key-deadline upload-deadline close-deadline sites dataset purpose gather-deadline epsilon delta unit gradient-clip "
        + "sample-rate max-depth lambda alpha gamma min-child-weight min-rows subsample colsample max-bin held-out early-stopping "
        + "model-for party-deadline epsilon-round example-clip writers pseudonyms garbage liars epsilon-schedule mini-batch "
        + "computing-nodes block-reward min-gradients where derive complete cross noised column bins range columns family formula "
        + "weights robust by step"
    ).Split(' ');

    /// <summary>All other keys are left out at their defaults.</summary>
    private static readonly string[] AlwaysWritten = (
        "model data partition evaluate parties fraction leaders election layout ring k-min clip clip-min clip-max max-samples epochs "
        + "batch lr momentum weight-decay seed"
    ).Split(' ');

    /// <summary>A key without an entry follows all others.</summary>
    public static int PositionOf(JobSetting setting) => Array.IndexOf(Order, setting.Key) is >= 0 and var at ? at : Order.Length;

    public static bool IsWritten(JobSetting setting, string text) => text != setting.Default || AlwaysWritten.Contains(setting.Key);
}
