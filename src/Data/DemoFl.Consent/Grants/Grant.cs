namespace DemoFl.Consent;

/// <summary>What an owner allows at this moment. The <see cref="Gate"/> reads it afresh each time, so a revocation holds at once.</summary>
/// <param name="Ask">The approved ask, with the version of the data and the findings that she has accepted.</param>
internal sealed record Grant(Ask Ask)
{
    public bool Covers(Ask later) => Ask.Terms == later.Terms && Ask.Covers(later);
}
