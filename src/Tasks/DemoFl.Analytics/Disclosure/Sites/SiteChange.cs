using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Analytics.Migration;
using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Disclosure;

/// <summary>The rounds in which the sites agree to a question after their set has changed. No answer has a sum over rows.</summary>
internal enum SiteChangeStage
{
    /// <summary>The question's own dry run. A site that needs the other stages answers 1.</summary>
    DryRun,

    /// <summary>Each site marks the parties that were missing from an earlier answer which the question repeats.</summary>
    Newcomers,

    /// <summary>Each site signs that its owner has approved the set, and if it is marked, that its rows alone pass the test.</summary>
    Consent,

    /// <summary>Each site verifies all signatures, adopts the set, and makes the dry run.</summary>
    Adoption,
}

/// <summary>The state of those rounds. It is a further field in the JSON of the question's first state.</summary>
/// <param name="Stage">The next round.</param>
/// <param name="Subject">The name in the request of the question's dry run.</param>
/// <param name="Parties">The ids of those who answered it.</param>
internal sealed record SiteChange(SiteChangeStage Stage, string Subject, string[] Parties)
{
    public const int SignatureWords = (IPartyNode.SignatureBytes + sizeof(long) - 1) / sizeof(long);

    private const string Field = "siteChange";

    /// <summary>The sums of <see cref="SiteChangeStage.Newcomers"/> so far: one word for each party.</summary>
    public long[] Marks { get; init; } = [];

    /// <summary>The sums of <see cref="SiteChangeStage.Consent"/> so far: <see cref="SignatureWords"/> for each party.</summary>
    public long[] Signatures { get; init; } = [];

    public static SiteChange Of(SubjectOrder dryRun) => new(SiteChangeStage.DryRun, dryRun.Terms.Subject, QueryLevels.PartiesOf(dryRun));

    /// <summary>The change in a question's state; null if it has none.</summary>
    /// <exception cref="InvalidDataException">It is malformed.</exception>
    public static SiteChange? Find(ReadOnlyMemory<byte> state)
    {
        try
        {
            using var json = JsonDocument.Parse(state);
            return json.RootElement.TryGetProperty(Field, out var change) ? StudyMigration.OpenSiteChange(change) : null;
        }
        catch (JsonException)
        {
            throw StudyState.Invalid();
        }
    }

    /// <summary>The words of the stage's answer that are not summed yet. A long answer takes several rounds.</summary>
    public int WordsLeft() =>
        Stage switch
        {
            SiteChangeStage.Newcomers => Parties.Length - Marks.Length,
            SiteChangeStage.Consent => (Parties.Length * SignatureWords) - Signatures.Length,
            _ => QueryLevels.DryRunLength,
        };

    public SubjectState AddedTo(SubjectState first)
    {
        var json = JsonNode.Parse(first.Content.Span)!;
        json[Field] = JsonSerializer.SerializeToNode(this, StudyJson.Default.SiteChange);
        return new SubjectState(System.Text.Encoding.UTF8.GetBytes(json.ToJsonString()));
    }
}

/// <summary>A question's first dry run, or a round of a <see cref="SiteChange"/>, as a party receives it.</summary>
/// <param name="Change">The state.</param>
/// <param name="Node">The party's node.</param>
/// <param name="DryRun">The request of the dry run that the round stands for.</param>
/// <param name="Length">The length of the answer.</param>
internal sealed record SiteChangeRound(SiteChange Change, IPartyNode Node, SubjectOrder DryRun, int Length)
{
    /// <summary>Reads the round of a question's first state. Null except at level strict on a node.</summary>
    /// <exception cref="NoAnswerException">The request contradicts the state.</exception>
    public static SiteChangeRound? Of(RoundOrder order, IRoundContent content, ReadOnlyMemory<byte> state)
    {
        if (order is not SubjectOrder asked || content is not INodeContent { Node: var node } || QueryLevels.Of(order) != Protection.Strict)
        {
            return null;
        }

        var change = SiteChange.Find(state) ?? SiteChange.Of(asked);
        if (change is not { Marks: not null, Signatures: not null } || order.Length > change.WordsLeft())
        {
            throw new NoAnswerException("the round request contradicts its change of sites");
        }

        if (!change.Parties.SequenceEqual(QueryLevels.PartiesOf(order)))
        {
            throw new NoAnswerException("the round's parties are not those of its change of sites");
        }

        var dryRun = asked with { Terms = asked.Terms with { Length = QueryLevels.DryRunLength } };
        return new SiteChangeRound(change, node, dryRun, order.Length);
    }
}
