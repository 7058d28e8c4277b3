using DemoFl.Coordinator.Storage;

namespace DemoFl.Coordinator.Definitions;

/// <summary>Completes the default of <c>on-party-lost</c> with the facts that only a run's host has.</summary>
internal static class PartyLossChoice
{
    public static PartyLossPolicy? Of(Job job, RunProgress progress, bool isLocalRun)
    {
        if (job.Rules.OnPartyLost is null || job.Description.WrittenPartyLoss is not null)
        {
            return job.Rules.OnPartyLost;
        }

        // One user holds all the data of a local run, so it waits only on request. Its nodes keep a set that is already fixed.
        if (isLocalRun && !job.Description.HasPartyDeadline && progress.Parties is not { IsFixed: true })
        {
            return null;
        }

        if (progress.Parties is { HasGroups: true })
        {
            return PartyLossPolicy.Groups;
        }

        if (progress.Parties is { } stored)
        {
            return stored.IsFixed ? PartyLossPolicy.Wait : PartyLossPolicy.Continue;
        }

        // A run with commits and without a record keeps its draws, and waits no more than it did.
        if (progress.CommittedRounds > 0)
        {
            return job.Definition.HasWeights && job.Rules.Fraction == 1 ? PartyLossPolicy.Continue : null;
        }

        return job.Rules.Fraction == 1 && SetsKMinToParties(job.Settings, job.Submission.GivenKeys ?? [])
            ? PartyLossPolicy.Wait
            : job.Rules.OnPartyLost;
    }

    /// <summary>A queue stores every key of a job, so only the given keys tell a written <c>k-min</c> from its default.</summary>
    public static bool SetsKMinToParties(IReadOnlyDictionary<string, string> settings, IEnumerable<string> givenKeys) =>
        givenKeys.Contains(JobKeyNames.KMin)
        && settings.GetValueOrDefault(JobKeyNames.KMin) == settings.GetValueOrDefault(JobKeyNames.Parties);
}
