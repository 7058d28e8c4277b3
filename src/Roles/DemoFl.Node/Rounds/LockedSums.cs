using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Node.Telemetry;
using DemoFl.Sharing;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Node.Rounds;

/// <summary>A leader's own transfers in a round with locked sums. None holds a whole vector. Called from the node's loop.</summary>
internal sealed class LockedSums(VectorStreams streams, AnswerGate gate, BackgroundWork background, RoundTimes times)
{
    /// <summary>Uploads a locked sum while the parties train.</summary>
    public void Upload(OpenRound round, LockedSum locked)
    {
        var seeds = round.SeedsOf(SumTerms.Of(locked));
        round.LockedUpload = background.Start("summing", round, Failed, UploadAsync);

        async Task<NodeInput?> UploadAsync(CancellationToken cancellation)
        {
            var header = HeaderOf(round.Spec, VectorKind.Locked, attempt: default);
            try
            {
                await SendAsync(round.Spec, header, seeds, locked.Parties.Length, cancellation);
                round.IsLockedUploaded = true;
            }
            catch (RpcException)
            {
                // Either the round is over, or the release sends the whole sum.
            }

            return null;
        }
    }

    /// <summary>Sends the key, or the vector that takes its place if B is not the expected set.</summary>
    public Task Release(OpenRound round, NodeEffect.ReleaseSum release)
    {
        var afterUpload = Prepare(round, release, SumTerms.Of(release, isUploaded: true));
        var withoutUpload = Prepare(round, release, SumTerms.Of(release, isUploaded: false));
        return background.Start("summing", round, Failed, ReleaseAsync);

        async Task<NodeInput?> ReleaseAsync(CancellationToken cancellation)
        {
            await round.LockedUpload;
            cancellation.ThrowIfCancellationRequested();
            var send = round.IsLockedUploaded ? afterUpload : withoutUpload;
            await times.OfAsync("sum", round.Spec, () => send(cancellation));
            return null;
        }
    }

    private static NodeInput.SumFailed Failed(Round round, Decline why) => new(round, why.Reason);

    private static VectorHeader HeaderOf(RoundOrder spec, VectorKind kind, Attempt attempt) =>
        new()
        {
            Key = new VectorKey
            {
                Round = spec.Round.Value,
                Attempt = (uint)attempt.Number,
                Kind = kind,
            },
        };

    /// <summary>Looks the seeds up now, because only the loop may read them from the round.</summary>
    private Func<CancellationToken, Task> Prepare(OpenRound round, NodeEffect.ReleaseSum release, SumTerms terms)
    {
        var header = HeaderOf(round.Spec, VectorKind.Sum, release.Attempt);
        header.CompletesLocked = terms.CompletesLocked;
        if (!terms.SendsKey)
        {
            var seeds = round.SeedsOf(terms);
            return cancellation => SendAsync(round.Spec, header, seeds, release.Parties.Length, cancellation);
        }

        var key = OutgoingVector.Empty with { LockKey = round.LockKey };
        return cancellation =>
        {
            var permit = Permit.ForSum(gate, round.Spec, release.Attempt, release.Parties.Length, MaskSeed.Size);
            return streams.SubmitAsync(permit, header, key, cancellation);
        };
    }

    private async Task SendAsync(RoundOrder spec, VectorHeader header, SumSeeds seeds, int parties, CancellationToken cancellation)
    {
        using var sum = new StreamedSum(spec, seeds, []);
        var lanes = await HeavyWork.OnThreadOfItsOwn(sum.SumLanes);
        header.Lanes = Field.Of(lanes.Memory);
        var permit = Permit.ForSum(gate, spec, new Attempt((int)header.Key.Attempt), parties, spec.LongByteLength + lanes.ByteLength);
        await streams.SubmitAsync(permit, header, sum.Vector, cancellation);
    }
}
