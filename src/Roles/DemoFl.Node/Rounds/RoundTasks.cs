using System.Security.Cryptography;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Node.Connections;
using DemoFl.Node.Owner;
using DemoFl.Node.Sealing;
using DemoFl.Node.Telemetry;
using DemoFl.Privacy;
using DemoFl.Sharing;
using DemoFl.Sharing.Replicated;
using DemoFl.V1;
using DemoFl.Wire;
using Microsoft.Extensions.Logging;

namespace DemoFl.Node.Rounds;

/// <summary>
/// The long work of the open round, beside the node's loop: fetching, training, masking, sending, summing. Everything that touches a channel is
/// called from the loop; what runs in the background has its seeds already. Closing a round cancels its work and clears its bytes;
/// only the training continues (<see cref="KeptTraining"/>).
/// </summary>
internal sealed class RoundTasks(
    NodeOptions options, ServerSession session, NodeChannels channels, BackgroundWork background, RoundTimes times, SpareVectors spares,
    TaskHandlers subjects, KeptTraining training, ILogger logger, OpenRound? kept = null)
    : IAsyncDisposable
{
    private const int JointLeaders = 3;
    private const int JointKeyBytes = 16;

    private readonly AnswerGate _gate = NodeGate.Of(options);
    private readonly VectorStreams _streams = new(session, spares);
    private readonly VectorHandover _handover = new(options.Name, session, channels, background, times, logger);
    private readonly RoundDiagnostics _diagnostics = new(logger);
    private readonly AcknowledgementNeed _acknowledgements = new(options.LongTraining);
    private readonly List<Task> _closing = [];
    private Task _training = Task.CompletedTask;
    private Task _summing = Task.CompletedTask;
    private OpenRound? _open = kept;

    /// <summary>Whether a round is open.</summary>
    public bool IsOpen => _open is not null;

    /// <summary>The open round's request, or null.</summary>
    public RoundOrder? Spec => _open?.Spec;

    /// <inheritdoc cref="OwnAnswer.Book"/>
    public BookHead? Book => _open?.Answer?.Book;

    /// <summary>Whether the job's model may have been trained on rows that this party holds out.</summary>
    public bool HasSeenHeldOutRows => options.Trainer is TableTrainer { HasSeenHeldOutRows: true };

    /// <inheritdoc cref="OwnAnswer.Versions"/>
    public string Versions => _open?.Answer?.Versions ?? "";

    /// <inheritdoc cref="OwnAnswer.RefusalAfter"/>
    public string? RefusalAfter(BookHead seen) => _open?.Answer?.RefusalAfter(seen);

    private LockedSums Locked => field ??= new LockedSums(_streams, _gate, background, times);

    public void Open(RoundOrder spec)
    {
        _open = new OpenRound(spec, spares);
        training.Observe(spec.Run, spec.Content);
    }

    /// <summary>The open round has committed this state.</summary>
    public void Committed(Hash256 content) => training.Observe(session.Run, content);

    public void Prepare(RoundOrder spec, LeaderSet? leaders)
    {
        // A large model is fetched into the arrays that the previous round gives back.
        var (round, earlier) = (_open!, StreamedSum.Serves(spec) ? Task.WhenAll([_training, .. _closing]) : _training);
        _training = Task.WhenAll(earlier, background.StartAnswer("making the update", round, NoUpdate, async cancellation =>
        {
            var content = new RoundContent(spec, options, _streams, times);

            // A subject takes one call at a time, and one that was cancelled may be slow to notice.
            await earlier;
            cancellation.ThrowIfCancellationRequested();
            var answer = await training.AnswerAsync(subjects.Of(spec)!, spec, content, cancellation);
            cancellation.ThrowIfCancellationRequested();
            round.Permit = Permit.ForAnswer(_gate, spec, leaders, answer);
            round.Answer = new OwnAnswer(spec, answer, spares, round.Permit.Book);
            var trained = spec.AsksForTraining ? training.TimeOf(spec.Run) : TimeSpan.Zero;
            return new NodeInput.UpdatePrepared(spec.Round, spec.LocksSums ? channels.StandingNonce : round.Answer.Nonce)
            {
                NeedsAcknowledgements = _acknowledgements.Applies(round.Answer.Book, channels.Leaders, trained),
            };
        }));
    }

    /// <summary>
    /// Encodes and masks, and hashes for the owner's record, while the announcements are on their way: the vector can leave as soon as they have arrived.
    /// Encoding consumes a trained update, so that waits for the acknowledgements: a silent leader then costs no training.
    /// </summary>
    public void Mask(NodeEffect.MaskUpdate effect)
    {
        var (spec, round) = (effect.Spec, _open!);
        if (channels.OwnSeeds(spec, effect.Leaders, effect.Nonce)?.Select(NodeChannels.Taken).ToArray() is not { } seeds)
        {
            Fail(round, "this node shares no key with one of the leaders");
            return;
        }

        var (shares, folded) = Fold(round, effect, seeds);
        int passes = 1 + shares.Length + (folded?.Added.Length ?? 0);
        round.Masking = background.StartAnswer("masking the vector", round, NoUpdate, async cancellation =>
        {
            try
            {
                await (spec.AsksForTraining ? round.Submitted.Task.WaitAsync(cancellation) : Task.CompletedTask);
                cancellation.ThrowIfCancellationRequested();
                round.Update = await times.OfAsync("mask", spec, () => HeavyWork.IsLight(spec, passes)
                    ? Task.FromResult(round.Answer!.Mask(shares, folded))
                    : HeavyWork.RunAsync(() => round.Answer!.Mask(shares, folded), cancellation));
                return null;
            }
            finally
            {
                Array.ForEach(seeds, seed => seed.Dispose());
            }
        });
    }

    public void Submit(NodeEffect.SubmitVector effect)
    {
        var (spec, round) = (effect.Spec, _open!);

        training.Send(spec);
        _acknowledgements.Passed(Book, effect.Leaders);
        round.Submitted.TrySetResult();

        // The round after a calibration reuses its update, and an institution has the model already.
        if (!spec.IsCalibration() && options.KnownModel is null)
        {
            _streams.Downloads.Prefetch(after: spec.Round);
        }

        if (VectorKinds.Of(spec.Delivery) is not { } kind)
        {
            var keeper = spec.Delivery.KeeperOf(effect.Nonce, effect.Leaders!)!.Value;
            _handover.Begin(round, keeper, NoUpdate, receiver => TakeLeaveAsync(round, receiver.Value.ToString()));
            return;
        }

        background.Start("sending the vector", round, NoUpdate, async cancellation =>
        {
            if (await TakeLeaveAsync(round, RecordNote.Coordinator, effect.Release) is not var (update, permit))
            {
                return null;
            }

            var key = new VectorKey { Round = spec.Round.Value, Kind = kind };
            var header = new VectorHeader { Key = key, Lanes = Field.Of(update.Lanes), NonceHash = Field.Of(effect.Nonce.Hash) };
            header.Versions = round.Answer?.Versions ?? "";
            var words = OutgoingVector.Of(update.Words);
            if (effect.Release is { } release)
            {
                header.SummedParties = Field.Of(PartySet.Of(release.Parties).Digest);
                words = words with { LockKey = round.LockKey };
            }

            await times.OfAsync("send", spec, () => _streams.SubmitAsync(permit, header, words, cancellation));
            return new NodeInput.VectorSubmitted(spec.Round);
        });
    }

    /// <summary>
    /// Gives the present holder of a slot what its earlier one has: the seed, or, where the slot keeps the whole vector, that again if it was on its
    /// way. Returns the frame to send; null when it goes ahead of the vector, or nowhere.
    /// </summary>
    public (NodeId Receiver, PeerFrame Frame)? Reseal(NodeEffect.Reseal effect)
    {
        var round = _open!;
        round.Permit!.Require(Payload.Charged, session.Run, effect.Spec.Round);
        if (channels.OwnSeed(effect.Slot, effect.Spec, effect.Announced, effect.Nonce) is not { } seed)
        {
            Fail(round, "this node shares no key with the leader that was lost");
            return null;
        }

        byte[] content = SeedContents.ToBytes(effect.Nonce, seed);
        CryptographicOperations.ZeroMemory(seed);
        var message = channels.SealToHolder(effect.Slot, SealedKind.Seed, effect.Spec.Round, default, content);
        CryptographicOperations.ZeroMemory(content);
        if (message is not { } first || seed.Length > 0 || !effect.Vector)
        {
            return message;
        }

        _handover.Again(round, effect.Slot, NoUpdate, first, receiver => TakeLeaveAsync(round, receiver.Value.ToString()));
        return null;
    }

    /// <inheritdoc cref="ModelCalls.Cancel"/>
    public void CancelPrefetch() => _streams.Downloads.Cancel();

    /// <summary>The holder of a slot has confirmed its keys.</summary>
    public void Confirm(Slot slot) => _open?.Delivery?.Confirm(slot);

    /// <summary>Sends a message behind the vector if its receiver is getting one; false otherwise.</summary>
    public bool TrySendBehind(Slot slot, SealedKind kind, byte[] content) => _handover.TrySendBehind(_open, slot, kind, content);

    /// <summary>Rotating: takes a piece of a party's vector; true when it was the last.</summary>
    /// <exception cref="WireFormatException">It does not continue the party's vector.</exception>
    public bool TakePiece(NodeId party, Round round, VectorPiece piece)
    {
        var assembly = (_open?.Spec.Round == round ? _open.AssemblyOf(party) : null)
            ?? throw new WireFormatException($"There is no vector to take from that node in round {round}.");
        assembly.Append(piece);
        return assembly.IsComplete;
    }

    /// <summary>
    /// Takes what a party gives this node, a new holder: the seed of its mask, or none where this node is to keep its vector. The seed is cleared.
    /// </summary>
    /// <exception cref="WireFormatException">It has no place here, or the party has given something else before.</exception>
    public void TakeSeed(NodeId party, SealContext context, Nonce nonce, Memory<byte> seed)
    {
        try
        {
            if (_open?.Spec is not { } spec || spec.Round != context.Round || channels.Leaders is not { } leaders
                || seed.IsEmpty != Keeps(spec, leaders, context.Slot, nonce) || !_open.TryReseal(party, nonce, seed.Span))
            {
                throw new WireFormatException($"There is no such seed to take from that node in round {context.Round}.");
            }
        }
        finally
        {
            CryptographicOperations.ZeroMemory(seed.Span);
        }
    }

    /// <summary>Takes what another leader says in a computation of all three.</summary>
    /// <exception cref="WireFormatException">It has no place here.</exception>
    public void TakeJoint(NodeId sender, SealContext context, JointPiece piece)
    {
        if (_open?.Spec is not { } spec || spec.Round != context.Round || subjects.JointOf(spec) is null || channels.Leaders?.SeatOf(sender) is not { } seat)
        {
            throw new WireFormatException($"There is nothing to compute with that node in round {context.Round}.");
        }

        _open.LeaderInbox.Take(context.Attempt, seat.Slot, piece);
    }

    /// <summary>Derives and keeps the seed of a party's mask; a vector that this leader itself will keep has none for it.</summary>
    public void Hold(NodeEffect.HoldMask effect)
    {
        byte[] seed = channels.SeedOf(effect.Party, effect.Spec, effect.Leaders, effect.Nonce)
            ?? throw new InvalidOperationException($"There is no channel with party {effect.Party}.");
        if (seed.Length > 0)
        {
            _open!.Hold(effect.Party, effect.Nonce, NodeChannels.Taken(seed));
        }
    }

    /// <inheritdoc cref="LockedSums.Upload"/>
    public void UploadLocked(NodeEffect.UploadLocked effect) => Locked.Upload(_open!, effect.Sum);

    /// <summary>A_j: the masks of B, and in the rotating layout the vectors that this leader keeps.</summary>
    public void Release(NodeEffect.ReleaseSum effect)
    {
        // Asked again while it is under way, there is nothing more to do.
        if (!_summing.IsCompleted)
        {
            return;
        }

        var (spec, round, leaders) = (effect.Spec, _open!, effect.Leaders);
        if (spec.LocksSums)
        {
            _summing = Locked.Release(round, effect);
            return;
        }

        var byKeeping = effect.Parties.ToLookup(p => Keeps(spec, leaders, effect.Slot, p.Nonce));
        var kept = byKeeping[true].Select(p => round.AssemblyOf(p.Party)!).ToArray();
        var masks = byKeeping[false].Select(p => round.MaskOf(p.Party, p.Nonce)).ToArray();
        _summing = background.Start("summing", round, (number, why) => new NodeInput.SumFailed(number, why.Reason), async cancellation =>
        {
            if (StreamedSum.Serves(spec))
            {
                using var streamed = new StreamedSum(spec, new SumSeeds(masks, []), kept);
                return await times.OfAsync("sum", spec, () =>
                {
                    var summedLanes = streamed.SumLanes();
                    return SendAsync(PermitFor(summedLanes), streamed.Vector, summedLanes, cancellation);
                });
            }

            var (sum, lanes) = await times.OfAsync("sum", spec, () => round.Masks.OfAsync(masks, kept));
            var permit = PermitFor(lanes);
            if (subjects.JointOf(spec) is { } joint)
            {
                // Nobody but this leader may have its summand.
                sum = await times.OfAsync("conclude", spec, () => ConcludeAsync(permit, joint, effect, round, sum, cancellation));
            }

            return await SendAsync(permit, OutgoingVector.Of(sum), lanes, cancellation);
        });

        Permit PermitFor(RingVector lanes) =>
            Permit.ForSum(_gate, spec, effect.Attempt, effect.Parties.Length, spec.LongByteLength + lanes.ByteLength);

        async Task<NodeInput?> SendAsync(Permit permit, OutgoingVector sum, RingVector lanes, CancellationToken cancellation)
        {
            var key = new VectorKey { Round = spec.Round.Value, Attempt = (uint)effect.Attempt.Number, Kind = VectorKind.Sum };
            await _streams.SubmitAsync(permit, new VectorHeader { Key = key, Lanes = Field.Of(lanes.Memory) }, sum, cancellation);
            return null;
        }
    }

    /// <summary>Cancels what is under way and forgets the round's bytes.</summary>
    public void Close(Round round)
    {
        if (_open?.Spec.Round != round)
        {
            return;
        }

        _closing.RemoveAll(t => t.IsCompleted);
        _closing.Add(_open.DisposeAsync().AsTask());
        (_open, _summing) = (null, Task.CompletedTask);
        times.Close();
    }

    /// <summary>
    /// Ends with the connection. Of the round that this node may still be asked to sum, what that takes is returned; everything else is cleared.
    /// </summary>
    public async Task<OpenRound?> EndAsync(Round? agreed)
    {
        if (_open?.Spec.Round != agreed)
        {
            await DisposeAsync();
            return null;
        }

        var kept = _open is null ? null : await _open.HandOnAsync();
        _open = null;
        await DisposeAsync();
        return kept;
    }

    public async ValueTask DisposeAsync()
    {
        CancelPrefetch();
        if (_open is { } round)
        {
            Close(round.Spec.Round);
        }

        await Task.WhenAll(_closing);
        times.Close();
    }

    /// <summary>What the three leaders find out together, as the first one tells it; the others tell zeros.</summary>
    private async Task<RingVector> ConcludeAsync(
        Permit permit, IJointSubject joint, NodeEffect.ReleaseSum effect, OpenRound round, RingVector sum, CancellationToken cancellation)
    {
        var (spec, leaders, slot) = (effect.Spec, effect.Leaders, effect.Slot);
        if (leaders.Seats.Length != JointLeaders || channels.JointSeeds(spec, leaders, slot, effect.Attempt, effect.Parties) is not var (previous, next))
        {
            throw new InvalidOperationException("This leader shares no keys with the two others.");
        }

        var talk = new LeaderTransport(permit, session, channels, round.LeaderInbox, spec.Round, effect.Attempt, slot, cancellation);
        using var leader = new ReplicatedParty(slot.Index, talk, previous.AsSpan(0, JointKeyBytes), next.AsSpan(0, JointKeyBytes));
        CryptographicOperations.ZeroMemory(previous);
        CryptographicOperations.ZeroMemory(next);
        long[] summands = new long[sum.Length], told = new long[sum.Length];
        for (int i = 0; i < summands.Length; i++)
        {
            summands[i] = sum.SignedAt(i);
        }

        long[] concluded = await joint.ConcludeAsync(spec, new RoundContent(spec, options, _streams, times), leader, summands, cancellation);
        if (slot.Index == 0)
        {
            concluded.CopyTo(told, 0);
        }

        var vector = new RingVector((RingWidth)spec.RingBits, spec.Length);
        new ExactAnswer(told).Write(vector, new RingVector(RingWidth.Bits64, Lanes.Count));
        return vector;
    }

    private static bool Keeps(RoundOrder spec, LeaderSet leaders, Slot slot, Nonce nonce) => spec.Delivery.KeeperOf(nonce, leaders) == slot;

    /// <summary>The masks to subtract, and any locked sum to add. A leader's mask with itself is in both, so neither expands it.</summary>
    private (MaskSeed[] Shares, SumSeeds? Folded) Fold(OpenRound round, NodeEffect.MaskUpdate effect, MaskSeed[] shares)
    {
        if (effect.Folded is not { } locked)
        {
            return (shares, null);
        }

        var own = effect.Leaders!.SeatOf(new PartyNode(options).Id)!;
        var others = locked with { Parties = locked.Parties.Remove((own.Holder, effect.Nonce)) };
        bool cancels = others.Parties.Length < locked.Parties.Length;
        return ([.. shares.Where((_, slot) => !cancels || slot != own.Slot.Index)], round.SeedsOf(SumTerms.Of(others)));
    }

    /// <summary>
    /// The masked update, which may leave now: the round counts, and the vector is written down, before its first byte does. Null where it could not be masked; the
    /// machine knows.
    /// </summary>
    private static async Task<PermittedUpdate?> TakeLeaveAsync(OpenRound round, string to, NodeEffect.ReleaseSum? release = null)
    {
        await round.Masking;
        if (round.Update is not { } update)
        {
            return null;
        }

        var note = RecordNote.Vector(round.Spec, to, update.Words.LongByteLength + update.Lanes.Length, round.Permit!.Form);
        var key = release is null ? null : RecordNote.Sum(round.Spec, release.Attempt, release.Parties.Length, MaskSeed.Size);
        return new PermittedUpdate(update, round.Permit.ForVector(round.Spec, key is null ? [note] : [note, key]));
    }

    private void Fail(OpenRound round, string reason)
    {
        var failure = NoUpdate(round.Spec.Round, new Decline(DeclineCause.Refused, reason));
        background.Start("masking the vector", round, NoUpdate, _ => Task.FromResult<NodeInput?>(failure));
    }

    private static NodeInput.UpdateFailed NoUpdate(Round round, Decline decline) => decline.ToInput(round);
}
