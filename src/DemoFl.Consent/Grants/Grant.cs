namespace DemoFl.Consent;

/// <summary>What an owner allows at this moment. The <see cref="Gate"/> reads it afresh each time, so a revocation holds at once.</summary>
/// <param name="Ask">The approved ask, with the version of the data and the findings that she has accepted.</param>
/// <param name="Narrowed">The scope to which she has narrowed a project, or null.</param>
internal sealed record Grant(Ask Ask, ProjectScope? Narrowed)
{
    public bool Covers(Ask later) => Ask.Terms == later.Terms && Ask.Covers(later);
}
