using DemoFl.Functions;
using DemoFl.Protocol;

namespace DemoFl.Rounds.Functions;

/// <summary>
/// The header of an answered call's file, which is the state that its round commits. The total and then the call follow it. Each file
/// names that of the call before it, so the journal's last hash covers the whole history. No site receives these files.
/// </summary>
internal sealed record CallRecord
{
    private const int Version = 1;

    public required int Position { get; init; }

    public required string Function { get; init; }

    public required bool IsReleased { get; init; }

    /// <inheritdoc cref="ResultLayout.Numbers"/>
    public required long Numbers { get; init; }

    /// <summary>The hash of the <see cref="FunctionCall"/>.</summary>
    public required Hash256 Call { get; init; }

    /// <summary>The length of the call at the file's end.</summary>
    public required long CallBytes { get; init; }

    /// <summary>The protocol's round, which names the file.</summary>
    public required ulong Round { get; init; }

    /// <summary>The file of the call at the position before; null for the first.</summary>
    public required CallLink? Previous { get; init; }

    /// <summary>The size of the job's earlier files, including those of calls that a changed program has left behind.</summary>
    public required long EarlierBytes { get; init; }

    /// <inheritdoc cref="CallTotal.Imprecise"/>
    public required IReadOnlyList<string> Imprecise { get; init; }

    /// <summary>By the names of the sites that have stated some.</summary>
    public IReadOnlyDictionary<string, SiteVersions> Versions { get; init; } = new Dictionary<string, SiteVersions>();

    /// <summary>The header of a job's state; null for its first state, which has no call.</summary>
    /// <exception cref="InvalidDataException">The state is malformed.</exception>
    public static CallRecord? In(Blob state) => Read(new ValueReader(new BlobStream(state), state.Length));

    /// <inheritdoc cref="In"/>
    public static CallRecord? Read(ValueReader reader)
    {
        var first = reader.Read();
        if (first is TextValue)
        {
            return null;
        }

        var header = CallValue.As<MapValue>(first);
        header.Integer("version", Version, Version);
        return new CallRecord
        {
            Position = (int)header.Integer("position", max: int.MaxValue),
            Function = header.Text("function"),
            IsReleased = header.Integer("isReleased") == 1,
            Numbers = header.Integer("numbers"),
            Call = HashIn(header, "call"),
            CallBytes = header.Integer("callBytes"),
            Round = (ulong)header.Integer("round"),
            Previous = header["previous"] is MapValue link ? new CallLink((ulong)link.Integer("round"), HashIn(link, "sha256")) : null,
            EarlierBytes = header.Integer("earlierBytes"),
            Imprecise = header.Texts("imprecise"),
            Versions = VersionsIn(header["versions"] as MapValue),
        };
    }

    public SubjectState ToState(CallValue total, FunctionCall call)
    {
        var previous = Previous is null
            ? null
            : new MapValue { ["round"] = ArrayValue.Of((long)Previous.Round), ["sha256"] = new TextValue($"{Previous.Hash}") };
        var versions = new MapValue();
        foreach (var (site, stated) in Versions)
        {
            versions.Items[site] = new TextValue($"{stated}");
        }

        var header = new MapValue
        {
            ["version"] = ArrayValue.Of(Version),
            ["position"] = ArrayValue.Of(Position),
            ["function"] = new TextValue(Function),
            ["isReleased"] = ArrayValue.Of(IsReleased ? 1L : 0L),
            ["numbers"] = ArrayValue.Of(Numbers),
            ["call"] = new TextValue($"{Call}"),
            ["callBytes"] = ArrayValue.Of(CallBytes),
            ["round"] = ArrayValue.Of((long)Round),
            ["previous"] = previous,
            ["earlierBytes"] = ArrayValue.Of(EarlierBytes),
            ["imprecise"] = MapValue.ListOf(Imprecise),
            ["versions"] = versions,
        };
        var state = new SubjectState(ValueFormat.ToBytes([header, total], call.Content.Bytes.Span));
        GC.KeepAlive(call);
        return state;
    }

    private static Dictionary<string, SiteVersions> VersionsIn(MapValue? sites) =>
        sites?.Items.Keys.ToDictionary(site => site, site => SiteVersions.Parse(sites.Text(site))) ?? [];

    private static Hash256 HashIn(MapValue map, string name) =>
        map.Text(name) is { Length: 2 * Hash256.Size } hex && hex.All(char.IsAsciiHexDigitLower)
            ? new Hash256(Convert.FromHexString(hex))
            : throw new InvalidDataException($"'{name}' is no SHA-256.");
}

/// <summary>The name and the hash of an answered call's file.</summary>
internal sealed record CallLink(ulong Round, Hash256 Hash);
