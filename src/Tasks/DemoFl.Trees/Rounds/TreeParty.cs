using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>
/// Party side of <see cref="TreeRun"/>. Reads the dataset once per run and answers only with the run's original set of parties.
/// </summary>
/// <param name="source">The party's dataset.</param>
/// <param name="least">Smallest leaf size that the owner allows, in rows over all parties.</param>
/// <param name="keepsBook">Whether to record the set of parties in the disclosure log. Unnecessary if one user holds all datasets.</param>
internal sealed class TreeParty(Func<OwnerTableSource> source, int least = SmallestCount.Usual, bool keepsBook = true) : IPartySubject
{
    /// <summary>The run's log as last received, and its parsed form. The next round's log usually extends it.</summary>
    private (ReadOnlyMemory<byte> Log, TreeProgress Progress)? _known;

    /// <summary>The dataset with its disclosure log, if one is kept. It is read again in each run's first round.</summary>
    private (PartyTable Table, OwnerBook? Book)? _read;

    /// <summary>Checks that dataset; null without a disclosure log.</summary>
    private RarePersons? _rare;

    /// <summary>Holds the binned rows. The raw values are released once it exists.</summary>
    private TreeGrower? _grower;

    /// <inheritdoc/>
    public string? Objection(RoundOrder order) => VectorObjection(order);

    /// <summary>Why no kind of tree round can have this vector, or null.</summary>
    internal static string? VectorObjection(RoundOrder order)
    {
        if (order.RingBits != 64)
        {
            return $"trees need a 64-bit ring, but the round uses {order.RingBits} bits";
        }

        if (order.Length > TreeRun.MostValues)
        {
            return $"a tree round is limited to {TreeRun.MostValues} values, but this one requests {order.Length}";
        }

        return null;
    }

    /// <inheritdoc/>
    /// <exception cref="NoAnswerException">The owner's policy refuses the request.</exception>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var log = await content.BytesAsync(cancellation);
        return await HeavyWork.OnThreadOfItsOwn(() => Answer(order, log, cancellation));
    }

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    private PartyAnswer Answer(RoundOrder order, ReadOnlyMemory<byte> log, CancellationToken cancellation)
    {
        var progress = ParseLog(log);
        CheckPartiesAndLength(order, progress);
        bool hasRows = _grower is not null || _read?.Table.Values.Count > 0;
        if (_read is null || !hasRows || progress.Stage == TreeStage.Spread)
        {
            var from = source();
            var book = keepsBook ? OwnerBook.Open(from.Book) : null;
            RunId? beginning = progress.Stage == TreeStage.Spread ? order.Run : null;
            var fresh = PartyTable.Read(
                from,
                progress.Task,
                book?.Salt,
                cancellation,
                clamps: false,
                least,
                beginning,
                WeightsOf(progress)
            );
            if (book is not null && TreeAdmission.IsApproved(source, book, order, EntryOf(fresh), progress.Task))
            {
                ExactGroup.Enter(() => book.Enter(EntryOf(fresh), isApproved: true));
            }

            _rare = keepsBook ? new RarePersons(from, progress.Task, fresh.Targets, fresh.Persons, least) : null;
            _read = (fresh, book);
            _grower = null;
        }

        var (table, disclosureLog) = _read.Value;
        if (disclosureLog is not null)
        {
            var entry = EntryOf(table);
            SiteHistory.AdmitTrees(source, disclosureLog, order, entry);
            void EnterInLog() => disclosureLog.Enter(entry);
            TableAdmission.Concealing(source, progress.Task.Filter, () => ExactGroup.Enter(EnterInLog));
        }

        if (progress.Stage != TreeStage.Spread)
        {
            _rare?.Require(progress.ClassPersons, order.Participants.Length, layer: []);
        }

        var exemption = keepsBook ? LogExemption.None : LogExemption.NoLog;
        if (progress.Stage is TreeStage.Spread or TreeStage.Cuts)
        {
            long[] counts = new long[order.Length];
            BinningAnswer.Write(progress, table, counts, Workers.All);
            return new ExactAnswer(counts) { Book = disclosureLog, Exemption = exemption };
        }

        if (_grower is null)
        {
            _grower = new TreeGrower(progress, table, Workers.All, new PartyDraws(source(), order.Run));
            _read = (table with { Values = new FloatRows(1) }, disclosureLog);
        }

        if (ScoreRanking.Pending(progress) is { } ranking && ranking.Length == order.Length)
        {
            long[] ranks = ranking.Measure(progress.Task.Objective, _grower.HeldOut(progress, ranking.Rounds));
            return new ExactAnswer(ranks) { Book = disclosureLog, Exemption = exemption };
        }

        var layout = RequestedLayout(order, progress);
        var answer = new PooledAnswer(order.Length) { Book = disclosureLog, Exemption = exemption };
        _grower.Answer(progress, layout, LevelSums.Of(layout, answer.Values), cancellation);
        HeldOutContributors.Mark(order, answer.Values.AsSpan(0, layout.QualityLength));
        return answer;

        ExactAnswers EntryOf(PartyTable rows) => new(ExactGroup.Of(order), progress.Settings.MinRows, rows.Versions);
    }

    /// <exception cref="NoAnswerException">The run has weights, and the dataset is not the analyst's own.</exception>
    private RowWeights? WeightsOf(TreeProgress progress)
    {
        var weights = RowWeights.Of(progress.Settings);
        if (weights is not null && keepsBook)
        {
            throw new NoAnswerException("row-weights could let one row decide a leaf in spite of min-rows, so only a local run has them");
        }

        return weights;
    }

    /// <summary>Parses new log records, or starts over if the log is of another run or an earlier backup.</summary>
    private TreeProgress ParseLog(ReadOnlyMemory<byte> log)
    {
        if (_known is var (known, before) && log.Span.StartsWith(known.Span))
        {
            _known = (log, before.And(log[known.Length..]));
        }
        else
        {
            _known = (log, TreeProgress.Read(log));
            _grower = null;
        }

        return _known.Value.Progress;
    }

    private void CheckPartiesAndLength(RoundOrder order, TreeProgress progress)
    {
        var parties = progress.Stage == TreeStage.Spread ? order.Participants : progress.Parties;
        var ids = parties.Select(party => party.Value.ToString());
        ExactGroup.Require(order, ids, progress.Settings.MinRows, least);
        if (progress.Stage is not (TreeStage.Spread or TreeStage.Cuts))
        {
            return;
        }

        var layout = new BinningLayout(progress);
        if (order.Length != layout.Length)
        {
            throw new NoAnswerException($"vector length mismatch: expected {layout.Length} values, but the round requests {order.Length}");
        }
    }

    /// <summary>Infers the kind of request from its vector length.</summary>
    private static LevelLayout RequestedLayout(RoundOrder order, TreeProgress progress)
    {
        var layouts = Array.ConvertAll(Enum.GetValues<LevelKind>(), kind => new LevelLayout(progress, kind));
        var requested = Array.Find(layouts, layout => layout.Length == order.Length);
        if (requested is null || order.Length <= 0)
        {
            throw new NoAnswerException(
                $"vector length mismatch: expected {layouts[0].Length} values, but the round requests {order.Length}"
            );
        }

        return requested;
    }
}
