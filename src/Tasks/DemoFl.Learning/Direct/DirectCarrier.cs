using System.Collections.Concurrent;
using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning.Direct;

/// <summary>
/// Takes the place of the protocol: passes a round request to the parties, and adds their encoded answers and the leaders' noise. Only
/// the masks are left out, which would cancel in the sum. One round at a time.
/// </summary>
/// <param name="parties">The run's parties.</param>
/// <param name="leaders">The number of leaders, each of which adds the full noise.</param>
/// <param name="spares">The pool of vectors, which the parties share.</param>
internal sealed class DirectCarrier(DirectParties parties, int leaders, SpareVectors spares)
{
    /// <summary>The updates that a calibration has measured. The next round sends them, as a node does.</summary>
    private readonly ConcurrentDictionary<int, LocalUpdate> _calibrated = new();

    /// <summary>Collects the answers of a round.</summary>
    /// <param name="order">The round request.</param>
    /// <param name="asked">The request's parties that have not dropped out, in ascending order.</param>
    /// <param name="state">The task's broadcast.</param>
    /// <param name="cancellation">Abandons the round.</param>
    public async Task<CarriedRound> CarryAsync(RoundOrder order, int[] asked, Blob state, CancellationToken cancellation)
    {
        await parties.AdmitAsync(asked, cancellation);
        var content = new SharedContent(state);
        var sum = new DirectSum(order, spares);
        var declines = new ConcurrentDictionary<int, Decline>();
        await parties.ForEachAsync(asked, AddAnswerAsync, cancellation);
        cancellation.ThrowIfCancellationRequested();

        int[] answered = Array.FindAll(asked, party => !declines.ContainsKey(party));
        var total = sum.Over(answered, leaders);
        return new CarriedRound(answered, total, new SortedDictionary<int, Decline>(declines));

        async Task AddAnswerAsync(int party)
        {
            try
            {
                sum.Add(party, await AnswerAsync(party, order, content, cancellation));
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                cancellation.ThrowIfCancellationRequested();
                if (parties.DeclineOf(party, order, e) is not { } decline)
                {
                    throw;
                }

                declines[party] = decline;
            }
        }
    }

    /// <summary>Tells the parties in a sum of its commit, which settles their error feedback.</summary>
    public void Committed(RoundOrder order, int[] answered, RoundTotals totals)
    {
        foreach (int party in answered)
        {
            parties.SubjectOf(party, order).Committed(order, answered.Length, totals);
        }
    }

    /// <summary>Drops the updates of a calibration whose parties the next round does not ask again.</summary>
    public void ForgetCalibration() => _calibrated.Clear();

    private async Task<PartyAnswer> AnswerAsync(int party, RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var subject = parties.SubjectOf(party, order);
        if (subject.Objection(order) is { } objection)
        {
            throw new NoAnswerException(objection);
        }

        if (!order.AsksForTraining || subject is not ITrainingSubject steps)
        {
            return await subject.AnswerAsync(order, content, cancellation);
        }

        if (!_calibrated.TryRemove(party, out var update))
        {
            var train = await steps.FetchAsync(order, content, cancellation);
            update = await train(cancellation);
        }

        var answer = steps.AnswerOf(order, update);
        if (order.IsCalibration())
        {
            _calibrated[party] = update;
        }

        return answer;
    }

    /// <summary>All parties read the coordinator's own copy.</summary>
    private sealed class SharedContent(Blob state) : IRoundContent
    {
        public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => Task.FromResult(state.Bytes);

        public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
            Task.FromResult((state.Values, false));
    }
}

/// <summary>The outcome of a round's calls.</summary>
/// <param name="Answered">The parties in the sum, in ascending order.</param>
/// <param name="Sum">Their sum.</param>
/// <param name="Declines">The other parties that were asked, with their reasons.</param>
internal sealed record CarriedRound(int[] Answered, RoundSum Sum, SortedDictionary<int, Decline> Declines);
