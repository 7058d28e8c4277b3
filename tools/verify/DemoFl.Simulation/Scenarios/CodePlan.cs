using System.Collections.Immutable;

namespace DemoFl.Simulation;

/// <summary>The terms that a server states in the request that each node gets.</summary>
internal enum StatedTerms
{
    /// <summary>Those of the coordinator's machine.</summary>
    OfTheJob,

    /// <summary>Those that the receiver was announced.</summary>
    OfTheReceiver,

    /// <summary>None.</summary>
    None,
}

/// <summary>A run of training code. All nodes are given by their indices.</summary>
/// <param name="Misled">The nodes to which an evil server has announced other code, or none.</param>
/// <param name="Stated">The terms in the requests.</param>
internal sealed record CodePlan(ImmutableArray<int> Misled, StatedTerms Stated)
{
    /// <summary>Lower seeds keep their scenarios, because mutants and regressions name them.</summary>
    public const ulong FirstSeed = 20_000;

    private static readonly Hash256 JobTerms = CodeBinding.TermsOf("reviewed", plan: "", dataset: "", start: "");
    private static readonly Hash256 HarmlessTerms = CodeBinding.TermsOf("changes nothing", plan: "", dataset: "", start: "");

    public static Scenario AddTo(Scenario scenario, SplitMix64 draw)
    {
        if (scenario is not { Rules.Delivery.HasLeaders: true, Exact: null })
        {
            return scenario;
        }

        var plan = new CodePlan(Misled: [], StatedTerms.OfTheJob);
        if (scenario.Evil is not null)
        {
            var misled = Enumerable.Range(0, scenario.Nodes).Where(_ => draw.OneIn(3));
            plan = new CodePlan([.. misled], draw.Pick(Enum.GetValues<StatedTerms>()));
        }

        return scenario with
        {
            Rules = scenario.Rules with { CodeTerms = JobTerms },
            Code = plan,
        };
    }

    /// <summary>The terms of the code that a node runs; null for a misled node that has a trainer of its own.</summary>
    public Hash256? AnnouncedTo(Resident node)
    {
        if (!Misled.Contains(node.Index))
        {
            return JobTerms;
        }

        return node.Index % 4 == 0 ? null : HarmlessTerms;
    }

    public CodeBinding BindingOf(Resident node) => new(AnnouncedTo(node));

    /// <summary>The message as the server sends it to one node.</summary>
    public ServerMessage As(ServerMessage message, Resident node)
    {
        if (Stated == StatedTerms.OfTheJob || message is not ServerMessage.RoundOpened opened)
        {
            return message;
        }

        var terms = Stated == StatedTerms.OfTheReceiver ? AnnouncedTo(node) : null;
        return opened with { Spec = opened.Spec with { CodeTerms = terms } };
    }

    public override string ToString() => $"code with the terms {Stated}, misled [{string.Join(' ', Misled)}]";
}
