using DemoFl.Learning;

namespace DemoFl.Coordinator.Reports;

/// <summary>Derives the guarantee that a run reports from its rules, and from the parties and leaders that a round really has.</summary>
internal static class RoundGuarantee
{
    public static JobGuarantee Of(Job job, RoundOrder round, LeaderSet? leaders, bool hasStandby)
    {
        bool partiesLead = leaders?.Seats.Any(seat => round.Participants.Contains(seat.Holder)) == true;
        int parties = Math.Max(job.Rules.MinimumNodes, round.Participants.Length);
        bool admitsMore = !job.Description.HasFixedMembers && (job.Rules.Sites.Count == 0 || job.Rules.Sites.Count > parties);
        return new GuaranteeTerms(job.Definition.Declaration, job.Rules.Delivery, job.Rules.EffectiveLeaders, job.Rules.KMin)
        {
            IsAuthenticated = job.Rules.AuthenticatesNodes,
            Reseals = job.Rules.Care.OnLoss == LossPolicy.Reseal,
            PartiesMayVary = job.Rules.Groups == 0 && (admitsMore || parties > job.Rules.KMin),
            HasFixedParties = job.Rules.FixesParties,
            HasGroups = job.Rules.OnPartyLost == PartyLossPolicy.Groups,
            HasStandby = hasStandby,
            NeededPartiesLead = partiesLead && round.KMin >= round.Participants.Length,
        }.ToGuarantee();
    }
}
