namespace DemoFl.Measurements.Figures.Rules;

/// <summary>Final test errors of an aggregation rule under attack.</summary>
/// <param name="Rule">The aggregation rule, without its parameter.</param>
/// <param name="Liars">Number of Byzantine parties.</param>
/// <param name="Errors">Error in %, by attack.</param>
internal sealed record RuleErrors(string Rule, int Liars, IReadOnlyDictionary<string, double> Errors);
