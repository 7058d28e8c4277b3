using DemoFl.Diagnostics;

namespace DemoFl.Protocol;

/// <summary>Adapts a run's rounds to the nodes of earlier releases that are connected, and warns of each adaptation once.</summary>
internal sealed class EarlierNodes
{
    /// <summary>Completes "because NODE ..." for a node that does not know <see cref="RoundDetails"/>.</summary>
    public const string LacksDetails = "is older than version 0.3";

    public const string SgdOnlyObjection =
        "the run has begun with solver lbfgs, which needs version 0.3 or later and the built-in trainer; "
        + "use those, or have a new run started with solver sgd";

    private ValueList<string> _withoutDetails;
    private (string Code, string Subject) _reported;

    /// <summary>Whether every node that was last observed knows <see cref="RoundDetails"/>.</summary>
    public bool AllowDetails => _withoutDetails.Count == 0;

    public static bool KnowsDetails(Member node) => node.Has(Capabilities.RoundDetails);

    /// <summary>Whether a key offer skips round 0. A leader of release 2 starts at round 1 when told 0, and gets no round 0.</summary>
    public static bool SkipsRoundZero(Round offered, Round told) => (offered.Value, told.Value) is (1, 0);

    /// <summary>The examples with an accuracy. Nodes of release 2 do not count them, and report 0 correct if there are none.</summary>
    public static ulong ClassifiedIn(RoundTotals totals) => totals.Classified ?? (totals.Correct > 0 ? totals.Evaluated : 0);

    /// <summary>Notes the nodes that do not know <see cref="RoundDetails"/>, and reports them if one is new.</summary>
    public void Observe(Membership members, List<CoordinatorEffect> effects)
    {
        var names = new ValueList<string>(members.WithoutGradients.Where(m => !KnowsDetails(m)).Select(m => m.Name));
        if (names.Except(_withoutDetails).Any())
        {
            effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.LegacyNodes(names)));
        }

        _withoutDetails = names;
    }

    /// <summary>The question with the terms that every eligible node knows.</summary>
    public Question Adapt(Question question, IReadOnlyList<Member> eligible, List<CoordinatorEffect> effects)
    {
        if (question is not SubjectQuestion asked)
        {
            return question;
        }

        if (asked.Release6Terms is { } uncounted && !eligible.All(m => m.Has(Capabilities.CountsCategories)))
        {
            asked = asked with { Terms = uncounted };
        }

        var earlier = eligible.Where(m => !m.Has(CapabilitySets.CurrentRounds));
        string[] behind = [.. earlier.Select(m => m.Name).Order(StringComparer.Ordinal)];
        if (asked.Release3Terms is { } terms && behind.Length > 0)
        {
            asked = asked with { Terms = terms };
            string nodes = string.Join(", ", behind.Take(10));
            var warning = TrainingCodes.EarlierNodesMethod.Of(
                nodes,
                $"nodes of an earlier release are connected ({nodes}), so {asked.Release3Drawback}. Upgrade them, and start a new run"
            );
            if (warning.Key != _reported)
            {
                _reported = warning.Key;
                effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.Warning(warning)));
            }
        }

        return asked.LegacyTerms is { } oldest && !eligible.All(KnowsDetails) ? asked with { Terms = oldest } : asked;
    }
}
