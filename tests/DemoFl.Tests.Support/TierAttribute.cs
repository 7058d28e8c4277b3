using Xunit.v3;

namespace DemoFl.Tests;

/// <summary>The trait <c>Tier</c>, by which scripts/test selects. A test without it is quick, and always runs.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal abstract class TierAttribute(string tier) : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Tier", tier)];
}

/// <summary>Tests that start processes or take over a second. They run under <c>scripts/test --all</c>.</summary>
internal sealed class SlowAttribute() : TierAttribute("Slow");

/// <summary>Tests that need further tools or take minutes. They run under <c>scripts/test --exhaustive</c>.</summary>
internal sealed class LongAttribute() : TierAttribute("Long");

/// <summary>The one slow test of an interface that CI runs whatever has changed.</summary>
internal sealed class JourneyAttribute() : TierAttribute("Journey");
