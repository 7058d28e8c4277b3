namespace DemoFl.Protocol;

/// <summary>
/// A party's side of promise P13: it answers only requests that state the code that it was announced. Every mask depends on the request, so
/// all parties of a sum then run the same code on the same selection of their data. Otherwise a server could give all sites but one code
/// that changes nothing, and read the remaining site's update.
/// </summary>
/// <param name="Terms">The terms of the joined job's training code; null if it has none.</param>
internal sealed record CodeBinding(Hash256? Terms)
{
    private const string OtherTerms = "the round is for other code, settings or data than the job that this node joined";
    private const string Unsigned = "the round does not sign the terms of the job's code, so the other sites may run other code";

    /// <summary>The digest of all that decides a party's update besides its data and the rest of the request.</summary>
    /// <param name="code">The code's hash in hex.</param>
    /// <param name="plan">The announced schema and filter, or an evaluation's request; empty for none.</param>
    /// <param name="dataset">The dataset's name; empty for the unnamed one.</param>
    /// <param name="start">The start model's hash in hex, which selects the local state that the code continues; or empty.</param>
    /// <param name="description">All else that the announcement tells the code.</param>
    public static Hash256 TermsOf(string code, string plan, string dataset, string start, Hash256 description = default)
    {
        var writer = new CanonicalWriter("demofl/v1/code-terms");
        writer.Text(code).Text(plan);
        writer.Text(dataset).Text(start).Hash(description);
        return writer.ToHash();
    }

    public PartyRefusal? Refusal(RoundOrder round)
    {
        if (round.CodeTerms == Terms)
        {
            return null;
        }

        if (round.CodeTerms is not null)
        {
            return new PartyRefusal(OtherTerms, OtherTerms);
        }

        // Without leaders the server sees every update anyway.
        return round.Delivery.HasLeaders ? new PartyRefusal(Unsigned, Unsigned) : null;
    }
}
