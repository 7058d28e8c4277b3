namespace DemoFl.Simulation;

/// <summary>The vectors and sums of the open round at the server, and its slow work with the disk.</summary>
internal sealed class ServerRound(Federation federation, ServerHost server)
{
    private static readonly TimeSpan SlowestDisk = TimeSpan.FromMilliseconds(20);

    private readonly SplitMix64 _disk = Randomness.For(federation.Scenario.Seed, "disk");
    private readonly Dictionary<NodeId, (Hash256 NonceHash, ulong[] Words)> _vectors = [];
    private readonly Dictionary<Slot, ulong[]> _sums = [];
    private readonly Dictionary<(NodeId Leader, Round Round), ulong[]> _locked = [];
    private RoundOrder? _accepting;
    private CoordinatorEffect.AcceptSums? _summing;
    private (PartySet B, ulong[] Sum)? _closing;

    public bool TakeVector(NodeId party, Round round, Hash256 nonceHash, ulong[] words) =>
        _accepting is { } open && open.Round == round && open.Participants.Contains(party) && _vectors.TryAdd(party, (nonceHash, words));

    public void TakeLocked(NodeId leader, Round round, ulong[] sum) => _locked.TryAdd((leader, round), sum);

    public bool TakeSum(NodeId leader, Round round, Attempt attempt, ulong[] sum, bool completesLocked) =>
        _summing is { } wanted && wanted.Round == round && wanted.Attempt == attempt && wanted.Leaders.SeatOf(leader) is { } seat
        && _sums.TryAdd(seat.Slot, completesLocked ? Ring.Sum([sum, _locked.GetValueOrDefault((leader, round), Ring.Zero)]) : sum);

    public void Do(CoordinatorEffect effect)
    {
        switch (effect)
        {
            case CoordinatorEffect.AcceptVectors m:
                Forget();
                _accepting = m.Spec;
                break;
            case CoordinatorEffect.AcceptSums m:
                _summing = m;
                _sums.Clear();
                _closing ??= server.Recovered;
                break;
            case CoordinatorEffect.PrepareClosing m:
                PrepareClosing(m);
                break;
            case CoordinatorEffect.CommitRound m:
                Commit(m);
                break;
            case CoordinatorEffect.DiscardRound m when m.Round == _accepting?.Round:
                Forget();
                break;
        }
    }

    public void Forget()
    {
        (_accepting, _summing, _closing) = (null, null, null);
        _vectors.Clear();
        _locked.Clear();
        _sums.Clear();
    }

    private void PrepareClosing(CoordinatorEffect.PrepareClosing closing)
    {
        var parties = closing.Intersection.Contributions;
        bool rotating = closing.Spec.Layout == Layout.Rotating;
        Promise.Require(
            rotating || federation.Scenario.Evil is not null || parties.All(HasVector),
            $"P6: round {closing.Spec.Round} closes over a vector that is not there");
        ulong[] sum = rotating ? Ring.Zero : Ring.Sum(parties.Where(HasVector).Select(c => _vectors[c.Party].Words));
        server.After(_disk.UpTo(SlowestDisk), () =>
        {
            _closing = (closing.Intersection, sum);
            if (closing.Leaders is null || closing.Spec.Path == ReleasePath.Immediate
                || closing.Spec is RoundSpec { Purpose: RoundPurpose.Calibration }
                || server.Append(new UnfinishedRound(closing.Spec, closing.Leaders, closing.Attempt, closing.Intersection), sum))
            {
                server.Step(new CoordinatorInput.ClosingPrepared(closing.Spec.Round, closing.Attempt));
            }
        });
    }

    private bool HasVector(Contribution contribution) =>
        _vectors.TryGetValue(contribution.Party, out var vector) && vector.NonceHash == contribution.NonceHash;

    private void Commit(CoordinatorEffect.CommitRound commit)
    {
        Promise.Require(
            _closing is { } prepared && prepared.B.Digest == commit.Intersection.Digest,
            $"C3: round {commit.Spec.Round} commits another B than it closed with");
        ulong[] total = Ring.Sum(_sums.OrderBy(s => s.Key.Index).Select(s => s.Value).Prepend(_closing!.Value.Sum));
        federation.Promises.OnCommit(commit, total);
        server.After(_disk.UpTo(SlowestDisk), () =>
        {
            if (Conclude(commit, total) is { } outcome)
            {
                server.Step(outcome);
            }
        });
    }

    /// <summary>Commits a sum, or derives new limits from it. Null if the server goes down on the way.</summary>
    private CoordinatorInput? Conclude(CoordinatorEffect.CommitRound commit, ulong[] total)
    {
        var (round, scenario) = (commit.Spec.Round, federation.Scenario);
        if (round == scenario.Parties?.RejectedRound)
        {
            return new CoordinatorInput.CommitFailed(round, "the sum is rejected");
        }

        var model = total.Aggregate(new CanonicalWriter("model").Hash(server.Model), (w, word) => w.UInt64(word)).ToHash();
        var history = new TrainingHistory(IsExact: scenario.Exact is not null);
        if (commit.Spec is RoundSpec { Purpose: RoundPurpose.Evaluation })
        {
            (model, history) = (server.Model, server.History! with { IsEvaluation = true });
        }
        else if (commit.Spec is RoundSpec spec && ExactAnswer.IsAskedBy(spec))
        {
            var sum = new ExactSum(spec, total);
            if (sum.NextLimits() is not { } limits)
            {
                return new CoordinatorInput.CommitFailed(round, "the sum is corrupt");
            }

            if (!sum.HoldsUpdate)
            {
                return new CoordinatorInput.Rescaled(round, limits);
            }

            if (spec.Training.Stage == TrainingStage.Training)
            {
                history = history with { Limits = limits, CanValidate = sum.Validators >= spec.KMin };
            }
        }

        var next = scenario.After(server.Machine.CommittedRounds + (history.IsEvaluation ? 0 : 1), model, history);
        return server.Append(round, model, history)
            ? new CoordinatorInput.CommitDone(round, model, new RoundTotals((ulong)commit.Intersection.Count, 0, 0, 0, 0), next)
            : null;
    }
}
