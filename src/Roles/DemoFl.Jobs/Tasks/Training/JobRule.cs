using DemoFl.Learning;

namespace DemoFl.Jobs;

/// <summary>A job's aggregation rule.</summary>
/// <param name="OfVectors">The rule over individual updates; the mean for group median and FLTrust.</param>
internal sealed record JobRule(AggregationRule OfVectors)
{
    /// <summary>Number of groups for the group median; 0 for none.</summary>
    public int Groups { get; init; }

    /// <summary>Whether the rule is FLTrust, which weights updates by similarity to an update from the server's root dataset.</summary>
    public bool IsTrusting { get; init; }

    /// <summary>Whether the rule is the plain mean, which a single poisoned update can corrupt.</summary>
    public bool IsMean => OfVectors.Kind == RuleKind.Mean && Groups == 0 && !IsTrusting;
}
