using System.Collections.Immutable;

namespace DemoFl.Simulation;

/// <summary>The terms that a server states in the request that each node gets.</summary>
internal enum StatedTerms
{
    /// <summary>Those of the coordinator's machine.</summary>
    OfTheJob,

    /// <summary>Those that the receiver was announced.</summary>
    OfTheReceiver,

    /// <summary>None, as if a node of release 7 were connected.</summary>
    None,
}

/// <summary>A run of training code. All nodes are given by their indices.</summary>
/// <param name="Earlier">The nodes of release 7, which neither know nor check the code's terms.</param>
/// <param name="Lenient">The nodes whose owners accept requests without the terms.</param>
/// <param name="Misled">The nodes to which an evil server has announced other code, or none.</param>
/// <param name="Stated">The terms in the requests.</param>
internal sealed record CodePlan(ImmutableArray<int> Earlier, ImmutableArray<int> Lenient, ImmutableArray<int> Misled, StatedTerms Stated)
{
    /// <summary>Lower seeds keep their scenarios, because mutants and regressions name them.</summary>
    public const ulong FirstSeed = 20_000;

    private static readonly Hash256 JobTerms = CodeBinding.TermsOf("reviewed", plan: "", dataset: "", start: "");
    private static readonly Hash256 HarmlessTerms = CodeBinding.TermsOf("changes nothing", plan: "", dataset: "", start: "");

    public static Scenario AddTo(Scenario scenario, SplitMix64 draw)
    {
        if (scenario is not { Rules.Delivery.HasLeaders: true, Exact: null, OlderNodes.IsEmpty: true })
        {
            return scenario;
        }

        ImmutableArray<int> everyone = [.. Enumerable.Range(0, scenario.Nodes)];
        var earlier = draw.OneIn(3) ? Some() : [];

        // An honest run must succeed, so with an earlier node every owner accepts its rounds.
        var plan = new CodePlan(earlier, Lenient: earlier.IsEmpty ? Some() : everyone, Misled: [], StatedTerms.OfTheJob);
        if (scenario.Evil is not null)
        {
            plan = plan with { Lenient = Some(), Misled = Some(), Stated = draw.Pick(Enum.GetValues<StatedTerms>()) };
        }

        return scenario with
        {
            Rules = scenario.Rules with { CodeTerms = JobTerms },
            Code = plan,
        };

        ImmutableArray<int> Some() => [.. everyone.Where(_ => draw.OneIn(3))];
    }

    public bool KnowsTerms(Resident node) => !Earlier.Contains(node.Index);

    /// <summary>Whether P13 protects the node.</summary>
    public bool RequiresTerms(Resident node) => KnowsTerms(node) && !Lenient.Contains(node.Index);

    /// <summary>The terms of the code that a node runs; null for a misled node that has a trainer of its own.</summary>
    public Hash256? AnnouncedTo(Resident node)
    {
        if (!Misled.Contains(node.Index))
        {
            return JobTerms;
        }

        return node.Index % 4 == 0 ? null : HarmlessTerms;
    }

    public CodeBinding BindingOf(Resident node) =>
        new(KnowsTerms(node) ? AnnouncedTo(node) : null) { AcceptsUnsigned = () => Lenient.Contains(node.Index) };

    /// <summary>The message as the server sends it to one node.</summary>
    public ServerMessage As(ServerMessage message, Resident node)
    {
        if (Stated == StatedTerms.OfTheJob || message is not ServerMessage.RoundOpened opened)
        {
            return message;
        }

        var terms = Stated == StatedTerms.OfTheReceiver && KnowsTerms(node) ? AnnouncedTo(node) : null;
        return opened with { Spec = opened.Spec with { CodeTerms = terms } };
    }

    public override string ToString() =>
        $"code with the terms {Stated}, earlier [{string.Join(' ', Earlier)}], lenient [{string.Join(' ', Lenient)}], "
        + $"misled [{string.Join(' ', Misled)}]";
}
