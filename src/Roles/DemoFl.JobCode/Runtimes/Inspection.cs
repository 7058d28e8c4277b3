using System.Collections.Concurrent;

namespace DemoFl.JobCode;

/// <summary>The output of a script of ours that describes an interpreter.</summary>
internal sealed record Inspection(bool HasSucceeded, string[] Lines, string LastLine)
{
    /// <summary>The variable with the packages to look for. They are the analyst's text, and so stand in no command line.</summary>
    public const string Requirements = "DEMOFL_REQUIREMENTS";

    private const int MaxRemembered = 256;

    /// <summary>A pod takes long to start, and a pinned image gives the same answer each time.</summary>
    private static readonly ConcurrentDictionary<string, Inspection> OfPods = new();

    /// <param name="settings">The runtime.</param>
    /// <param name="place">Its <see cref="CodeRuntimes.ForInspectionAsync"/>.</param>
    /// <param name="command">The script's command.</param>
    /// <param name="cancellation">Ends the script.</param>
    /// <exception cref="CodeException">A scheduler cannot run it.</exception>
    public static async Task<Inspection> RunAsync(
        CodeSettings settings,
        ICodeRuntime place,
        CodeCommand command,
        CancellationToken cancellation
    )
    {
        if (settings is not { Kubernetes: not null, Folders: [] })
        {
            return await RunAsync(place, command, cancellation);
        }

        var variables = command.Variables.Concat(settings.Variables).Select(variable => $"{variable.Key}={variable.Value}");
        string key = string.Join('\0', [settings.Image!.Reference, command.Program, .. command.Arguments, .. variables]);
        if (OfPods.TryGetValue(key, out var known))
        {
            return known;
        }

        var output = await RunAsync(place, command, cancellation);
        if (output.HasSucceeded && OfPods.Count < MaxRemembered)
        {
            OfPods[key] = output;
        }

        return output;
    }

    private static async Task<Inspection> RunAsync(ICodeRuntime place, CodeCommand command, CancellationToken cancellation)
    {
        ConcurrentQueue<string> lines = [];
        await using var process = place.Start(command with { OnLine = lines.Enqueue });
        await place.AllocatedAsync(cancellation);
        int exitCode = await process.Exit.WaitAsync(cancellation);
        return new Inspection(exitCode == 0, [.. lines], process.LastLine);
    }
}
