using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Consent;

/// <summary>The gate for a ledger. It counts as the plain layout in which every other party is a server, and a block as a round.</summary>
internal sealed partial class AnswerGate
{
    /// <summary>The disclosure log that <see cref="ChargeBlock"/> charges; null without a privacy budget.</summary>
    public string? LogPath => spending is null ? null : Path.GetFullPath(spending.Book);

    /// <summary>Checks a ledger job before the party connects to anyone.</summary>
    /// <param name="job">The job's facts.</param>
    /// <param name="peers">The other parties' names and key hashes.</param>
    /// <exception cref="LedgerRefusalException">The policy refuses the job.</exception>
    public void AdmitLedger(JobFacts job, IEnumerable<(string Name, Hash256 Key)> peers)
    {
        var policy = _rules.Policy;
        var refusals = policy.Refuses(job).Concat(peers.SelectMany(peer => policy.RefusesServer(peer.Name, peer.Key)));
        Require(policy.Runs is null ? refusals : refusals.Append(new PolicyRefusal("runs", "a ledger has no run id")));
    }

    /// <summary>Checks the round limits and charges the privacy budget, before a gradient is computed.</summary>
    /// <param name="epsilon">The pure epsilon of one block; 0 for no noise.</param>
    /// <param name="blocks">The remaining blocks, including this one. The privacy budget must cover all of them.</param>
    /// <exception cref="LedgerRefusalException">The policy's rounds are used up.</exception>
    /// <exception cref="BookRefusalException">The privacy budget would be exceeded.</exception>
    /// <exception cref="RecordException">The round cannot be counted.</exception>
    public void ChargeBlock(double epsilon, long blocks)
    {
        var (total, today) = _rules.Budget?.Used ?? default;
        Require(_rules.Policy.Refuses(total, today));
        if (spending is not null && epsilon > 0)
        {
            OwnerBook.Open(spending.Book).Spend(PrivacySpending.Pure(epsilon), spending.Cap, PrivacySpending.Pure(epsilon, blocks - 1));
        }

        _rules.Budget?.Take();
    }

    private void Require(IEnumerable<PolicyRefusal> refusals)
    {
        if (OwnerRules.Refusal([.. refusals]) is { Reason: var reason })
        {
            record?.Note(RecordNote.Refused(reason));
            throw new LedgerRefusalException($"This party does not send its gradient: {reason}.");
        }
    }
}

/// <summary>The owner's policy rules out a ledger, or its next block.</summary>
internal sealed class LedgerRefusalException(string message) : Exception(message);
