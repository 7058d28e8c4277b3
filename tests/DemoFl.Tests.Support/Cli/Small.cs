namespace DemoFl.Cli.Tests;

/// <summary>A job that trains in no time.</summary>
internal static class Small
{
    public const string Data = "generated:train=400,test=200";

    private static readonly string[] Settings =
        [$"data={Data}", "model=mlp:16", "parties=3", "processes=3", "rounds=3", "election-window=50ms", $"heartbeat={Timeouts.Heartbeat}"];

    /// <summary>The arguments that keep any job with a server from losing a leader on a busy machine.</summary>
    public static string[] Patient => ["--set", $"heartbeat={Timeouts.Heartbeat}"];

    /// <summary>The arguments that make it, and further settings above them.</summary>
    public static string[] Job(params string[] settings) => [.. Settings.Concat(settings).SelectMany(s => new[] { "--set", s })];

    /// <summary>A node that takes part in it, with its key in the folder.</summary>
    public static RunningProgram Node(TemporaryFolder folder, string address, string name, params string[] more) =>
        Demofl.Start(NodeLine(folder, address, name, more));

    /// <summary>Likewise, node-0 to node-2, each with a third of the data.</summary>
    public static RunningProgram Third(TemporaryFolder folder, string address, int index) =>
        Node(folder, address, $"node-{index}", "--parts", "3", "--index", $"{index}");

    /// <summary>Likewise, in a process of its own.</summary>
    public static Started ThirdProcess(TemporaryFolder folder, string address, int index) =>
        Demofl.StartProcess(NodeLine(folder, address, $"node-{index}", ["--parts", "3", "--index", $"{index}"]));

    private static string[] NodeLine(TemporaryFolder folder, string address, string name, string[] more) =>
        ["node", "--json", "--server", address, "--name", name, "--data", Data, "--keys", folder["keys"], .. more];
}
