using System.Collections.Immutable;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>
/// The state of a coopetitive run: the header of <see cref="JointProgress"/>, then a <see cref="SignedResult"/> per round. The rounds
/// are a roll call, the key agreement if the run is sealed, one or two for the bin edges, and the tree levels. Immutable.
/// </summary>
/// <param name="Progress">The trees. In a sealed run, the server's copy never advances beyond the header.</param>
internal sealed record VerifiedLog(JointProgress Progress)
{
    /// <summary>The only value of a roll call's result. The leaders sign it, and so the way in which later results are read.</summary>
    public const long Format = 1;

    public ImmutableArray<NodeId> Parties { get; private init; } = [];

    /// <summary>The latest entry. Before the first, it announces the roll call.</summary>
    public SignedResult Last { get; private init; } = new(Trees: 0, Next: 1, []);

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
        if (NeedsRollCall && entry.Values is not [Format])
        {
            throw new InvalidDataException("The roll call of the coopetitive trees has an unknown format.");
        }

        long[]? values = null;
        if (entry.Values.Length > 0 && !NeedsRollCall && !NeedsKey)
        {
            values = Progress.IsSealed ? key?.Decrypt(entry.Values) : entry.Values;
        }

        return this with
        {
            Progress = values is null ? Progress : Progress.With(values),
            Parties = NeedsRollCall ? entry.Parties : Parties,
            Last = entry,
            Entries = Entries + 1,
        };
    }
}
