using System.Text.Json;
using System.Threading.Channels;
using DemoFl.Measurements.Bench.Rounds;
using DemoFl.Measurements.Bench.Scale;
using DemoFl.Measurements.Bench.Tables;

namespace DemoFl.Measurements.Bench;

/// <summary>Runs in the other process: reads a question a line and answers each with a line of JSON.</summary>
internal static class WorkerHost
{
    /// <summary>Starts this program as such a process; which role follows.</summary>
    public const string Argument = "worker";

    /// <summary>The server under test, or the bare one.</summary>
    public const string Server = "server";

    /// <summary>Real nodes.</summary>
    public const string Nodes = "nodes";

    /// <summary>The one leader of light nodes.</summary>
    public const string Leader = "leader";

    /// <summary>The parties that it leads.</summary>
    public const string Parties = "parties";

    /// <summary>Either of them, at a bare server.</summary>
    public const string Bare = "bare";

    /// <summary>An owner who loads a table.</summary>
    public const string Owner = "owner";

    /// <summary>Whole federations.</summary>
    public const string Rounds = "rounds";

    /// <summary>Answers until the standard input ends.</summary>
    public static async Task RunAsync(string name)
    {
        await using IWorkerRole role = name switch
        {
            Server => new ServerRole(),
            Nodes => new NodesRole(),
            Leader => new LeaderRole(),
            Parties => new PartiesRole(),
            Bare => new BareRole(),
            Owner => new OwnerRole(),
            Rounds => new RoundsRole(),
            _ => throw new ArgumentException($"There is no role '{name}'.", nameof(name)),
        };
        var questions = Questions();
        await foreach (string line in questions.ReadAllAsync())
        {
            var answer = AnswerAsync(name, role, line);

            // Nobody asks again before the answer: what ends the wait is the end of who asked.
            if (await Task.WhenAny(answer, questions.Completion) != answer) return;
            Console.WriteLine(JsonSerializer.Serialize(await answer));
        }
    }

    /// <summary>A thread of their own waits for them: reading the standard input blocks, and one of the pool's few threads would be missing from what is measured.</summary>
    private static ChannelReader<string> Questions()
    {
        var lines = Channel.CreateUnbounded<string>();
        new Thread(() =>
        {
            while (Console.ReadLine() is { } line) lines.Writer.TryWrite(line);
            lines.Writer.Complete();
        })
        { IsBackground = true }.Start();
        return lines.Reader;
    }

    private static async Task<object> AnswerAsync(string name, IWorkerRole role, string line)
    {
        int end = line.IndexOf(' ', StringComparison.Ordinal);
        using var about = JsonDocument.Parse(line.AsMemory(end + 1));
        return line[..end] switch
        {
            "cpu" => Environment.CpuUsage.TotalTime.TotalSeconds,
            "clean" => Clean(),
            var question => await (role.Answer(question, about.RootElement) ?? throw new ArgumentException($"A {name} knows no '{question}'.", nameof(name))),
        };
    }

    /// <summary>Collects what earlier measurements have left, so that the next one does not pay for it.</summary>
    private static bool Clean()
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
        return true;
    }
}
