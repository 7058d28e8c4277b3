namespace DemoFl.Relay.Pages;

/// <summary>The console's state for a caller who may not view results. A reason can name columns, counts and an owner's rules.</summary>
internal static class AnonymousFrame
{
    public const string Withheld = "sign in to see the details";

    public static ConsoleFrame Of(ConsoleFrame frame) =>
        frame with
        {
            Locked = true,
            Run = frame.Run is { Outcome: { } outcome } run ? run with { Outcome = outcome with { Reason = Withheld } } : frame.Run,
            Nodes = [.. frame.Nodes.Select(node => node with { Why = Neutral(node.Why) })],
            Rounds = [.. frame.Rounds.Select(round => round with { Plot = null, Reason = Neutral(round.Reason) })],
            Log = [.. frame.Log.Select(line => line.IsNeutral ? line : line with { Text = Withheld })],
            Jobs = frame.Jobs?.Select(job => job with { Reason = Neutral(job.Reason) }).ToArray(),
        };

    private static string? Neutral(string? reason) => reason is null ? null : Withheld;
}
