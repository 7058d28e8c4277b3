using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Identity;
using DemoFl.Protocol;
using DemoFl.Storage;

namespace DemoFl.Ledger;

/// <summary>
/// Genesis configuration of a ledger: parties and training settings. All parties agree on it before the first block, and it never changes.
/// </summary>
internal sealed partial record LedgerTerms
{
    /// <summary>Maximum number of parties.</summary>
    public const int MaxHolders = 1_000;

    /// <summary>Maximum number of model parameters.</summary>
    public const int MaxLength = 10_000_000;

    private const int Version = 2;

    /// <summary>The parties' names and public keys.</summary>
    public required ImmutableArray<LedgerHolder> Holders { get; init; }

    /// <summary>Number of features.</summary>
    public required int Columns { get; init; }

    /// <summary>Number of classes, at least 2.</summary>
    public required int Classes { get; init; }

    /// <summary>Hash of the agreed table task (schema and objective); null if there is none.</summary>
    public Hash256? Table { get; init; }

    /// <summary>G: the L2 norm to which per-example gradients are clipped.</summary>
    public double Clip { get; init; } = 1;

    /// <summary>Initial learning rate. By default, block t uses this divided by sqrt(t).</summary>
    public double LearningRate { get; init; } = 0.02;

    /// <summary>Privacy cost per block and example; 0 without noise, or if the ledger has a total epsilon.</summary>
    public double Epsilon { get; init; }

    /// <summary>Aggregation rule for a block's vectors.</summary>
    public LedgerRule Rule { get; init; } = new(RuleKind.Nearest, 0);

    /// <summary>Consensus mode, which selects each block's proposer.</summary>
    public WriterRule Writers { get; init; } = WriterRule.InTurn;

    /// <summary>Whether parties contribute under a fresh pseudonym for each block.</summary>
    public bool HasPseudonyms { get; init; }

    /// <summary>Parameters per model row: one per feature, plus the intercept.</summary>
    public int RowLength => Columns + 1;

    /// <summary>Model rows: one for binary classification, otherwise one per class.</summary>
    public int Rows => Classes == 2 ? 1 : Classes;

    /// <summary>d: the number of model parameters.</summary>
    public int Length => (int)Parameters;

    /// <summary>Genesis hash: the parent of the first block.</summary>
    public Hash256 Hash => Hash256.Of(ToBytes());

    /// <summary>Canonical JSON encoding.</summary>
    public byte[] ToBytes()
    {
        using var buffer = new MemoryStream();
        using (var json = new Utf8JsonWriter(buffer, new JsonWriterOptions { Indented = true, NewLine = "\n" }))
        {
            var terms = new JsonObject
            {
                ["version"] = Version,
                ["columns"] = Columns,
                ["classes"] = Classes,
                ["table"] = Table?.ToString(),
                ["clip"] = Clip,
                ["learningRate"] = LearningRate,
                ["epsilon"] = Epsilon,
                ["rule"] = Rule.ToString(),
                ["writers"] = Writers.ToString(),
                ["pseudonyms"] = HasPseudonyms,
                ["holders"] = new JsonArray([
                    .. Holders.Select(h => new JsonObject { ["name"] = h.Name, ["key"] = Convert.ToBase64String(h.Key.AsSpan()) }),
                ]),
            };
            WithExtensions(terms).WriteTo(json);
        }

        return buffer.ToArray();
    }

    /// <summary>Parses the terms.</summary>
    /// <exception cref="InvalidDataException">The JSON is malformed, or has unknown terms.</exception>
    public static LedgerTerms Read(ReadOnlySpan<byte> bytes)
    {
        try
        {
            var json = JsonNode.Parse(bytes)!;
            if ((int)json["version"]! is < Version or > AdaptiveVersion)
            {
                throw new InvalidDataException(
                    $"the ledger has version {json["version"]}, and this program reads {Version} to {AdaptiveVersion}; "
                        + "use the program that wrote it, or a later one"
                );
            }

            return new LedgerTerms
            {
                Columns = (int)json["columns"]!,
                Classes = (int)json["classes"]!,
                Table = (string?)json["table"] is { } table ? new Hash256(Convert.FromHexString(table)) : null,
                Clip = (double)json["clip"]!,
                LearningRate = (double)json["learningRate"]!,
                Epsilon = (double)json["epsilon"]!,
                Rule = LedgerRule.Parse((string)json["rule"]!)
                    ?? throw new InvalidDataException(
                        $"its aggregation rule is '{json["rule"]}', which this program does not know; a newer one may"
                    ),
                Writers = WriterRule.Parse((string)json["writers"]!)
                    ?? throw new InvalidDataException(
                        $"its writers are '{json["writers"]}', which this program does not know; a newer one may"
                    ),
                HasPseudonyms = (bool)json["pseudonyms"]!,
                Holders =
                [
                    .. json["holders"]!
                        .AsArray()
                        .Select(h => new LedgerHolder((string)h!["name"]!, [.. Convert.FromBase64String((string)h["key"]!)])),
                ],
            }
                .ReadExtensions(json)
                .ReadStep(json)
                .Validated();
        }
        catch (Exception e)
            when (e is JsonException or NullReferenceException or InvalidOperationException or FormatException or ArgumentException)
        {
            throw new InvalidDataException("it does not contain valid ledger terms; copy the folder again", e);
        }
    }

    /// <exception cref="ArgumentException">A setting is out of range.</exception>
    internal LedgerTerms Validated()
    {
        bool hasValidShape = Holders is { Length: > 0 and <= MaxHolders } && Columns is > 0 and < MaxLength && Classes > 1;
        bool isFeasible = hasValidShape && HasValidExtensions && Parameters <= MaxLength && Rule.LeastHolders <= DataHolders;
        if (!isFeasible || !HasValidRates() || !HasDistinctValidKeys())
        {
            throw new ArgumentException("The ledger's terms are invalid.").DueToInput();
        }

        return this;
    }

    private bool HasValidRates() =>
        Clip is > 0 and < double.PositiveInfinity
        && LearningRate is > 0 and < double.PositiveInfinity
        && Epsilon is >= 0 and < double.PositiveInfinity;

    private bool HasDistinctValidKeys()
    {
        var keys = Holders.Select(h => Convert.ToHexString(h.Key.AsSpan()));
        return Holders.All(h => IdentityPublicKey.IsValid(h.Key.AsSpan())) && keys.Distinct().Count() == Holders.Length;
    }
}

/// <summary>A party of a ledger.</summary>
/// <param name="Name">Display name.</param>
/// <param name="Key">The public key (<see cref="IdentityPublicKey"/>).</param>
internal sealed record LedgerHolder(string Name, ImmutableArray<byte> Key);
