using System.Text.Json.Serialization;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>The privacy and recovery that one job has with its settings and nodes.</summary>
/// <param name="Coalition">The fewest participants that could read one party's update in one round. The server counts as one.</param>
/// <param name="SurvivesLostLeader">Whether a round continues after the loss of any one leader while the parties compute.</param>
/// <param name="Privacy">The coalitions, in sentences.</param>
/// <param name="Recovery">The consequence of a lost leader, in a sentence.</param>
internal sealed record JobGuarantee(
    [property: JsonPropertyName("coalition")] int Coalition,
    [property: JsonPropertyName("survivesLostLeader")] bool SurvivesLostLeader,
    [property: JsonPropertyName("privacy")] string Privacy,
    [property: JsonPropertyName("recovery")] string Recovery
);

/// <summary>The facts from which a <see cref="JobGuarantee"/> follows (promises P4, P6 and P8).</summary>
/// <param name="Declared">The declaration of the job's main rounds.</param>
/// <param name="Delivery">The aggregation mode.</param>
/// <param name="Leaders">N_l.</param>
/// <param name="KMin">The fewest parties of a sum. The server chooses the parties, so their total does not matter.</param>
internal sealed record GuaranteeTerms(Declaration Declared, Delivery Delivery, int Leaders, int KMin)
{
    /// <summary>Whether a roster or certificates keep the server from inventing nodes.</summary>
    public bool IsAuthenticated { get; init; } = true;

    /// <summary>Whether the job has lost leaders replaced within a round.</summary>
    public bool Reseals { get; init; } = true;

    /// <summary>Whether there are more candidates than slots.</summary>
    public bool HasStandby { get; init; }

    /// <summary>Whether a leader can be a party without which the round has no sum.</summary>
    public bool NeededPartiesLead { get; init; }

    /// <summary>Whether the job has or admits more parties than a sum needs, and has no fixed groups.</summary>
    public bool PartiesMayVary { get; init; }

    /// <inheritdoc cref="CoordinatorRules.FixesParties"/>
    public bool HasFixedParties { get; init; }

    /// <summary>Whether the job runs under <see cref="PartyLossPolicy.Groups"/>.</summary>
    public bool HasGroups { get; init; }

    private bool HasLeaders => Delivery.HasLeaders && Declared.OwnLayout is null;

    public JobGuarantee ToGuarantee()
    {
        Coalition[] coalitions = [.. Coalitions().OrderBy(coalition => coalition.Size)];
        string privacy = $"The smallest coalition that could read one party's update is {coalitions[0].Members}.";
        privacy += string.Concat(coalitions.Skip(1).Select(coalition => $" Another is {coalition.Members}."));
        if (HasFixedParties && HasGroups)
        {
            privacy += $" Every sum of this job covers whole groups of at least {KMin} parties, and each node keeps its group.";
        }
        else if (HasFixedParties)
        {
            privacy += " Every sum of this job has the same parties, and each node refuses any other set.";
        }
        else if (PartiesMayVary && HasLeaders && Declared is { TrainsWeights: true, Protection: not Protection.Dp })
        {
            privacy +=
                " If a party drops out or joins, the server alone could compare two sums. "
                + "Warnings of that, sampling in groups and counts of contributors rely on an honest server. "
                + "Set on-party-lost to groups, or set an epsilon.";
        }

        string? obstacle = ObstacleToRecovery();
        return new JobGuarantee(
            coalitions[0].Size,
            obstacle is null,
            privacy,
            obstacle ?? "One lost leader can be replaced within a round."
        );
    }

    private IEnumerable<Coalition> Coalitions()
    {
        bool hasNoise = Declared.Protection == Protection.Dp;
        if (Declared.OwnLayout is not null)
        {
            yield return new Coalition(1, hasNoise ? "any one party, which sees it with its owner's noise" : "any one party");
            yield break;
        }

        if (!HasLeaders || (KMin == 1 && !hasNoise && !Declared.SumsStaySecret))
        {
            yield return new Coalition(1, "the server alone");
            yield break;
        }

        if (!IsAuthenticated)
        {
            yield return new Coalition(1, "a server that invents nodes, since no roster or certificate prevents that");
        }

        // With noise, subtracting the others from a sum leaves a differentially private update.
        if (!hasNoise)
        {
            yield return OfParties();
        }

        yield return OfLeaders();

        // The leaders know all the noise, and the parties get the sum without the server's help.
        if (hasNoise && !Delivery.ToLeaders)
        {
            yield return new Coalition(Math.Max(Leaders, KMin - 1), $"all leaders with the other parties of a sum of {KMin}");
        }
    }

    private Coalition OfParties()
    {
        if (Declared.SumsStaySecret)
        {
            return new Coalition(Math.Max(2, KMin - 1), $"the other parties of a sum of {KMin}, if two of them lead");
        }

        return new Coalition(KMin - 1, KMin == 2 ? "the other party of a sum of 2" : $"the {KMin - 1} other parties of a sum of {KMin}");
    }

    /// <summary>A replaced leader counts as corrupt, and a dishonest server can have one replaced whatever the job says.</summary>
    private Coalition OfLeaders()
    {
        if (Leaders == 1)
        {
            return Delivery.ToLeaders ? new Coalition(1, "the leader alone") : new Coalition(2, "the server with the leader");
        }

        string all = Delivery.ToLeaders ? $"all {Leaders} leaders, or the server" : $"the server with all {Leaders} leaders, or";
        return new Coalition(Leaders, $"{all} with {Leaders - 1} if it has the other one replaced");
    }

    private string? ObstacleToRecovery()
    {
        if (!HasLeaders)
        {
            return "The job has no leaders.";
        }

        if (!Reseals)
        {
            return "A lost leader aborts the round, because on-leader-lost is abort.";
        }

        if (Leaders == 1)
        {
            return "A lost leader aborts the round, because no other leader could approve its replacement.";
        }

        if (!HasStandby)
        {
            return "A lost leader aborts the round, because no other node can take its slot.";
        }

        return NeededPartiesLead
            ? "A lost leader can be replaced, but the round needs every party: it aborts if that leader's own update has not arrived."
            : null;
    }

    private sealed record Coalition(int Size, string Members);
}
