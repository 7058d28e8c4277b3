using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Rounds;

/// <summary>A party's preconditions for revealing exact sums over its dataset: a fixed set of parties and a minimum row count.</summary>
internal static class ExactGroup
{
    /// <summary>Identifies the set of parties in the owner's disclosure log.</summary>
    public static string Of(RoundOrder order)
    {
        byte[] ids = [.. order.Participants.SelectMany(party => party.Value.ToArray())];
        return Hash256.Of(ids).ToString();
    }

    /// <exception cref="NoAnswerException">
    /// The round allows dropouts, has different parties, or has too low a minimum row count.
    /// </exception>
    /// <param name="order">The round request.</param>
    /// <param name="parties">Ids of the parties that answered the query's first round.</param>
    /// <param name="asked">The query's minimum row count for exact results.</param>
    /// <param name="least">The owner's minimum row count.</param>
    public static void Require(RoundOrder order, IEnumerable<string> parties, int asked, int least)
    {
        if (order.KMin != order.Participants.Length || !parties.SequenceEqual(order.Participants.Select(p => p.Value.ToString())))
        {
            throw new NoAnswerException("this query lets parties drop out; exact statistics need a fixed set of parties that all answer");
        }

        if (asked < least)
        {
            throw new NoAnswerException(
                $"the query asks for exact values over {asked} rows, and this owner's minimum is {least}; ask with --min-rows {least}"
            );
        }
    }

    /// <summary>Records an answer in the disclosure log before it is sent.</summary>
    /// <exception cref="NoAnswerException">The log refuses the answer because of earlier disclosures.</exception>
    public static void Enter(Action write)
    {
        try
        {
            write();
        }
        catch (BookRefusalException e)
        {
            throw new NoAnswerException(e.Message, e);
        }
    }
}
