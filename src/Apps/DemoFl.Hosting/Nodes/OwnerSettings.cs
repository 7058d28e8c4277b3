using DemoFl.Jobs;
using DemoFl.Sites;

namespace DemoFl.Hosting.Nodes;

/// <summary>The files and folders of a <see cref="DataOwner"/>, as full paths.</summary>
internal sealed record OwnerSettings(string Keys)
{
    public string? PolicyFile { get; init; }
    public string? State { get; init; }

    /// <summary>The program that is told of new requests, or null.</summary>
    public string? OnRequest { get; init; }
    public bool KeepsLog { get; init; } = true;
    public bool KeepsBook { get; init; } = true;

    /// <exception cref="CliException">A name is not a known task.</exception>
    public static string[] KnownTasks(string[] named) =>
        named.FirstOrDefault(n => !TaskRegistry.CanAllow(n)) is { } unknown
            ? throw new CliException($"--allow {unknown} is not a known task. Choose from {string.Join(", ", TaskRegistry.Consents)}.")
            : named;

    /// <summary>Reads the policy; nothing is opened yet.</summary>
    /// <exception cref="CliException">The policy is wrong, or limits data that this node does not hold.</exception>
    public DataOwner Read(string node, DataSettings data)
    {
        DateTime? written = PolicyFile is null ? null : PolicyWatch.WrittenAt(PolicyFile);
        var policy = PolicyFile is null ? null : PolicyReader.Read(PolicyFile);
        var notifier = new RequestNotifier(OnRequest, State ?? Keys, CommandContext.Current.Error.WriteLine, TimeProvider.System);
        DataOwner.RequireFit(policy, data);
        return new DataOwner(policy, Keys, State, KeepsLog)
        {
            Notifier = notifier,
            Logs = KeepsBook ? data.LogsOf(node, State ?? Keys, notifier.Say) : [],
            PolicyFile = PolicyFile,
            PolicyWritten = written,
        };
    }
}
