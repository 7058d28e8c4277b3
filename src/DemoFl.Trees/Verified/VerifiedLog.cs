using System.Collections.Immutable;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>
/// The state of a coopetitive run in format 2: the header of <see cref="JointProgress"/>, then a <see cref="SignedResult"/> per round. The
/// rounds are a roll call, the key agreement if the run is sealed, one or two for the bin edges, and the tree levels. Immutable.
/// </summary>
/// <param name="Progress">The trees. In a sealed run, the server's copy never advances beyond the header.</param>
internal sealed record VerifiedLog(JointProgress Progress)
{
    /// <summary>The length of a roll call that begins an adaptive run. Its result has one value.</summary>
    public const int AdaptiveRollCall = SignedResult.Overhead + 1;

    public ImmutableArray<NodeId> Parties { get; private init; } = [];

    public SignedResult Last { get; private init; } = new(0, 0, []);

    public bool NeedsRollCall => Entries == 0;

    public bool NeedsKey => Progress.IsSealed && Entries == 1;

    private int Entries { get; init; }

    /// <summary>Reads a log as the server does, which neither verifies nor decrypts it.</summary>
    /// <exception cref="InvalidDataException">The log is malformed.</exception>
    public static VerifiedLog Read(ReadOnlyMemory<byte> log)
    {
        var header = JsonLog.HeaderOf(log);
        var begin = new VerifiedLog(JointProgress.Read(header));
        var entries = log[header.Length..];
        return JsonLog.Apply(begin, entries, (before, line) => before.With(SignedResult.FromJson(line), key: null));
    }

    /// <summary>Appends an entry. That of a sealed run advances the trees only with its key.</summary>
    public VerifiedLog With(SignedResult entry, ModelKey? key)
    {
        long[]? values = null;
        if (entry.Values.Length > 0 && !NeedsRollCall && !NeedsKey)
        {
            values = Progress.IsSealed ? key?.Decrypt(entry.Values) : entry.Values;
        }

        JointProgress progress;
        if (values is not null)
        {
            progress = Progress.With(Parties, values);
        }
        else if (NeedsRollCall && entry.Values.Length > 0)
        {
            progress = Progress.AsAdaptive();
        }
        else
        {
            progress = Progress;
        }

        return this with
        {
            Progress = progress,
            Parties = NeedsRollCall ? entry.Parties : Parties,
            Last = entry,
            Entries = Entries + 1,
        };
    }
}
