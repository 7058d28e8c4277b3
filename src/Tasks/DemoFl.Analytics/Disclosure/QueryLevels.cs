using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Disclosure;

/// <summary>Protection levels in round requests.</summary>
internal static class QueryLevels
{
    /// <summary>A dry run is a round of zeros, in which every owner can refuse before anybody has answered.</summary>
    public const int DryRunLength = 1;

    public static string NameOf(Protection level) => $"{level}".ToLowerInvariant();

    public static string SubjectOf(string task, ProtectionLevel? level) => level is { } named ? $"{task}-{named.Name()}" : task;

    /// <summary>The level that the node's gate has checked.</summary>
    public static Protection Of(RoundOrder order) => Declarations.Of(order).Protection;

    public static string[] PartiesOf(RoundOrder order) => [.. order.Participants.Select(party => party.Value.ToString())];

    /// <summary>The parties of a round that has been summed.</summary>
    /// <exception cref="UnusableSumException">A party did not answer.</exception>
    public static string[] PartiesOf(RoundOrder order, RoundSum sum) =>
        sum.Parties == order.Participants.Length
            ? PartiesOf(order)
            : throw new UnusableSumException(
                $"{order.Participants.Length - sum.Parties} of its parties did not answer, and all rounds of a query need the same parties"
            );

    /// <summary>Asks the named parties, or else all that are present. None may drop out.</summary>
    public static SubjectQuestion Question(string subject, SubjectState state, int length, string[] parties) =>
        new(new SubjectTerms(subject, state.Hash, length))
        {
            TakesAll = true,
            Exactly = [.. parties.Select(party => new NodeId(new Hash256(Convert.FromHexString(party))))],
        };

    /// <summary>Refuses a request that contradicts its query, since the gate has seen only the request.</summary>
    public static void Require(RoundOrder order, Protection level, int length)
    {
        if (Of(order) != level)
        {
            throw new NoAnswerException($"the query has level {NameOf(level)}, and the round has level {NameOf(Of(order))}");
        }

        if (order.Length != length)
        {
            throw new NoAnswerException($"the query needs an answer of {length} numbers, and the round asks for {order.Length}");
        }
    }
}
