namespace DemoFl.Simulation;

/// <summary>What a node does beside its loop: training, masking, sending vectors and sums.</summary>
internal sealed class NodeWork(
    NodeHost host, Federation federation, ChannelBook<PairKeys> book, SplitMix64 randomness, Link uploads, NodeVectors? earlier)
{
    private static readonly TimeSpan LongestTraining = TimeSpan.FromMilliseconds(800);

    /// <summary>The round whose locked sum this session has uploaded. The link delivers it before the release, or neither.</summary>
    private Round? _uploadedLocked;

    public Link Uploads => uploads;

    public NodeVectors Vectors { get; } = new(book, randomness)
    {
        Unsent = earlier?.Unsent ?? new UnsentUpdate<LocalTraining>(training => training.Cancel(federation.Events.Now)),
    };

    /// <summary>The round or the session is over.</summary>
    public void EndRound()
    {
        if (!federation.Scenario.KeepsTraining)
        {
            Vectors.Unsent.Cancel();
        }
    }

    public void Do(NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.OpenRound m:
                Vectors.Join(m.Spec);
                Vectors.Unsent.Observe(m.Spec.Run, m.Spec.Content);
                break;
            case NodeEffect.ObserveTotals m:
                Vectors.Unsent.Observe(m.Spec.Run, m.Commit.ModelHash);
                break;
            case NodeEffect.PrepareUpdate m:
                Train(m.Spec);
                break;
            case NodeEffect.MaskUpdate m when !Vectors.Mask(m):
                host.Step(new NodeInput.UpdateFailed(m.Spec.Round, "there are no keys with one of the leaders"));
                break;
            case NodeEffect.MaskUpdate { Folded: { } locked } m:
                // The adversary is given the locked sum by itself, which is more than it sees.
                Transmit(m.Spec.Round, SumTerms.Of(locked));
                break;
            case NodeEffect.UploadLocked m:
                UploadLocked(m.Spec.Round, m.Sum);
                break;
            case NodeEffect.HoldMask m:
                Vectors.HoldMask(m);
                break;
            case NodeEffect.SubmitVector m:
                Submit(m);
                break;
            case NodeEffect.Reseal m:
                Reseal(m);
                break;
            case NodeEffect.ReleaseSum m:
                Release(m);
                break;
            case NodeEffect.CloseRound m:
                Vectors.Forget(m.Round);
                book.CloseRound(m.Round);
                EndRound();
                break;
        }
    }

    private void Train(RoundOrder spec)
    {
        var prompt = TimeSpan.FromMilliseconds(10) + randomness.UpTo(LongestTraining);
        var habit = host.Resident.Habit;
        bool lacksData = spec is RoundSpec { Purpose: RoundPurpose.Evaluation }
            && !federation.Scenario.Exact!.HasValidationData(host.Resident);
        lacksData |= federation.Scenario.Parties?.FailsToEvaluate(host.Resident, spec) == true;
        if (federation.Scenario.Settles?.DeclineOf(host.Resident) is { } decline)
        {
            host.After(prompt, () => host.Step(decline.ToInput(spec.Round)));
        }
        else if (habit == Habit.Failing || lacksData || !(spec.IsOnlyRollCall || federation.Serves(spec.Content)))
        {
            host.After(prompt, () => host.Step(new NodeInput.UpdateFailed(spec.Round, "the trainer failed")));
        }
        else if (habit is Habit.Diligent or Habit.Late)
        {
            ulong[] update = Ring.Draw(randomness);
            var nonce = new Nonce(randomness.Next256());
            nonce = spec.LocksSums ? host.StandingNonce : nonce;
            bool mayWait = spec.LocksSums && federation.Scenario.Locks is { SomeWait: true };
            bool waits = mayWait && (federation.Scenario.Outages is not null || randomness.OneIn(5));
            var length = habit == Habit.Late ? (2 * spec.UploadDeadline) + prompt : prompt;
            length += federation.Scenario.Outages is null ? TimeSpan.Zero : OutagePlan.TrainingTime(host.Resident);
            host.Resident.LastTraining = length;
            var call = Begin(new LocalTraining(spec, update, federation.Events.Now, length));
            federation.Promises.Training.OnAnswered(host, spec.Round, nonce, call);
            update = call.Words;
            if (spec is RoundSpec training && ExactAnswer.IsAskedBy(training))
            {
                var trained = LocalUpdate.Of(federation.Scenario, host.Resident, spec.Content);
                var dithering = Randomness.For(federation.Scenario.Seed, $"{host.Resident.Name} dithers {spec.Round}");
                var answer = new ExactAnswer(training, host.Resident, trained, randomness, dithering);
                federation.Promises.OnEncoded(spec.Round, nonce, answer);
                update = answer.Words;
            }

            Vectors.Prepare(spec.Round, update);
            federation.Promises.OnTrained(host, spec, update, nonce);
            host.After(
                call.Ends > federation.Events.Now ? call.Ends - federation.Events.Now : TimeSpan.Zero,
                () => host.Step(new NodeInput.UpdatePrepared(spec.Round, nonce) { NeedsAcknowledgements = waits }));
        }
    }

    /// <summary>The kept training, or else this one. A late party's trainer is cancelled at the deadline.</summary>
    private LocalTraining Begin(LocalTraining fresh)
    {
        if (!fresh.Request.AsksForTraining || host.Resident.Habit == Habit.Late)
        {
            return fresh;
        }

        if (Vectors.Unsent.For(fresh.Request) is { } kept)
        {
            return kept;
        }

        Vectors.Unsent.Keep(fresh.Request, fresh);
        return fresh;
    }

    private void Submit(NodeEffect.SubmitVector submit)
    {
        Vectors.Unsent.Send(submit.Spec);
        var (server, round) = (federation.Server, submit.Spec.Round);
        if (Vectors.Masked(round) is not var (words, masks))
        {
            return;
        }

        federation.Promises.OnSubmitted(host, submit, masks);
        if (submit.Leaders is { } leaders && submit.Spec.Delivery.KeeperOf(submit.Nonce, leaders) is { } keeper)
        {
            host.Send(keeper, null, new SealedContent.Vector(round, words));
            host.After(TimeSpan.Zero, () => host.Step(book.ToHolder(keeper) is null
                ? new NodeInput.UpdateFailed(round, "there is no channel to the leader that keeps the vector", Undelivered: true)
                : new NodeInput.VectorSubmitted(round)));
            return;
        }

        Hash256? unlocked = null;
        if (submit.Release is { } release)
        {
            words = Ring.Sum([words, Released(release).Words]);
            unlocked = PartySet.Of(release.Parties).Digest;
        }

        Upload(() =>
        {
            server.ReceiveVector(host.Resident.Id, round, submit.Nonce.Hash, words, unlocked);
            host.Deliver(() => host.Step(new NodeInput.VectorSubmitted(round)));
        });
    }

    private void Reseal(NodeEffect.Reseal reseal)
    {
        if (book.OwnMask(reseal.Slot, reseal.Spec, reseal.Announced, reseal.Nonce) is not { } mask)
        {
            host.Step(new NodeInput.UpdateFailed(reseal.Spec.Round, "the channel to the lost leader is gone"));
            return;
        }

        host.Send(reseal.Slot, null, new SealedContent.Seed(reseal.Spec.Round, reseal.Nonce, Ring.Mask(mask)));
        if (reseal.Vector && Vectors.Masked(reseal.Spec.Round) is var (words, _))
        {
            host.Send(reseal.Slot, null, new SealedContent.Vector(reseal.Spec.Round, words));
        }
    }

    private void UploadLocked(Round round, LockedSum locked)
    {
        if (randomness.OneIn(10))
        {
            federation.Tally.Count("uploads of locked sums that failed");
            return;
        }

        ulong[] sum = Transmit(round, SumTerms.Of(locked));
        _uploadedLocked = round;
        Upload(() => federation.Server.ReceiveLocked(host.Resident.Id, round, sum));
    }

    private void Release(NodeEffect.ReleaseSum release)
    {
        var (sum, completesLocked) = Released(release);
        Upload(() => federation.Server.ReceiveSum(host.Resident.Id, release.Spec.Round, release.Attempt, sum, completesLocked));
    }

    private (ulong[] Words, bool CompletesLocked) Released(NodeEffect.ReleaseSum release)
    {
        var (sum, of) = Vectors.Sum(release);
        federation.Promises.OnReleased(host, release, of);
        if (release.Locked is not { } locked)
        {
            return (sum, false);
        }

        var terms = SumTerms.Of(release, isUploaded: _uploadedLocked == release.Spec.Round);
        string vectors = terms.CompletesLocked ? "differences" : "whole sums";
        federation.Tally.Count($"{(terms.SendsKey ? "keys" : vectors)} after {(locked.IsFolded ? "folded" : "uploaded")} locked sums");
        return (Transmit(release.Spec.Round, terms), terms.CompletesLocked);
    }

    private ulong[] Transmit(Round round, SumTerms terms)
    {
        var sent = Vectors.Transmit(round, terms);
        federation.Promises.OnTransmitted(host, round, sent);
        return sent.Words();
    }

    private void Upload(Action arrive)
    {
        var server = federation.Server;
        long life = server.Life;
        uploads.Send(() =>
        {
            if (server.Life == life && host.Control is not null)
            {
                arrive();
            }
        });
    }
}
