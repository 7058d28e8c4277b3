namespace DemoFl.Relay.Cluster;

/// <summary>One line of advice for the operator of a degraded cluster.</summary>
internal static class ClusterAdvice
{
    /// <summary>Seconds allowed for a restart or an election before an operator is needed.</summary>
    public const double Patience = 10;

    private static readonly string[] Numbers = ["none", "one", "two", "three", "four", "five", "six", "seven"];

    /// <summary>Returns the advice, or null if the cluster is healthy or will recover unaided.</summary>
    public static string? For(IReadOnlyList<ServerRow> servers)
    {
        ServerRow[] outdated = [.. servers.Where(s => s.IsOutdated)];
        if (outdated.Length > 0)
        {
            return $"The protocol versions differ. Upgrade DemoFl at {List(outdated)}.";
        }

        ServerRow[] lost = [.. servers.Where(s => !s.Reached && s.Silent > Patience)];
        ServerRow[] empty = [.. servers.Where(s => s is { Reached: true, Counts: false })];
        ServerRow[] left = [.. servers.Where(s => s is { Reached: true, Counts: true })];
        int majority = (servers.Count / 2) + 1;
        if (lost.Length > 0)
        {
            string verb = lost.Length == 1 ? "has" : "have";
            string silence = Time(lost.Min(s => s.Silent));
            string consequence = WithoutThem(lost, empty, left.Length, servers.Count);
            return $"{List(lost)} {verb} been unreachable for {silence}{consequence}";
        }

        if (servers.FirstOrDefault(s => s is { Self: false, Reached: true, Silent: > Patience }) is { } oneWay)
        {
            return $"{oneWay.Name} is reachable but cannot connect back. Check this server's address in the peers file, and the firewalls.";
        }

        // A cluster without voters needs no advice: it bootstraps once all servers have connected.
        return left.Length > 0 && left.Length < majority && left.Length + empty.Length == servers.Count
            ? $"{List(empty)} began with an empty folder, and {List(left)} cannot admit {(empty.Length == 1 ? "it" : "them")} without a majority. Start a majority with the folders that they had."
            : null;
    }

    private static string WithoutThem(ServerRow[] lost, ServerRow[] empty, int left, int all)
    {
        bool isOne = lost.Length == 1;
        string start = $"Start {(isOne ? "it" : "them")}";
        if (left == 0)
        {
            return $", and {List(empty)} began with an empty folder and {(empty.Length == 1 ? "waits" : "wait")} for all others, or for a majority that has the run. {start}.";
        }

        int majority = (all / 2) + 1;
        string those = $"; {Number(left)} of {Number(all)} {(left == 1 ? "is" : "are")} left";
        return left < majority
            ? $"{those}, and the run is stalled. {start} again, with the folder that {(isOne ? "it" : "each")} had."
            : $"{those}: {(left == majority ? "the run stops if another fails" : "the run continues")}. {start} again, or with an empty folder if {(isOne ? "its" : "a")} disk is lost.";
    }

    /// <summary>Formats a duration in its largest useful unit.</summary>
    public static string Time(double seconds) =>
        seconds switch
        {
            < 90 => $"{seconds:0} s",
            < 90 * 60 => $"{seconds / 60:0} min",
            _ => $"{seconds / 3600:0} h",
        };

    private static string Number(int count) => count < Numbers.Length ? Numbers[count] : $"{count}";

    private static string List(ServerRow[] servers) =>
        servers.Length == 1 ? servers[0].Name : $"{string.Join(", ", servers.SkipLast(1).Select(s => s.Name))} and {servers[^1].Name}";
}
