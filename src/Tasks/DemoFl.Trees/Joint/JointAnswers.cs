using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>A party's histograms for coopetitive trees, each entered in the disclosure log first. Reads the dataset once per run.</summary>
internal sealed class JointAnswers(Func<OwnerTableSource> source, int least, bool keepsBook)
{
    private (PartyTable Table, OwnerBook? Book)? _read;
    private TreeGrower? _grower;

    /// <summary>Whether the owner has approved the entry of that dataset, although the log refuses it.</summary>
    private bool _isApproved;

    /// <summary>Forgets the dataset, because the next state does not continue the last one.</summary>
    public void Reset()
    {
        _read = null;
        _grower = null;
    }

    /// <summary>Reads the dataset and consults the disclosure log, but records nothing.</summary>
    /// <exception cref="NoAnswerException">The log would refuse the run.</exception>
    public void Check(RoundOrder order, JointProgress progress, CancellationToken cancellation)
    {
        var (table, book) = Read(order, progress, cancellation);
        if (!_isApproved && book?.RefusalOf(EntryOf(order, progress, table)) is { } refusal)
        {
            TableAdmission.Concealing(source, progress.Task.Filter, () => throw new NoAnswerException(refusal));
        }
    }

    /// <summary>The grid counts or the level's histograms, padded with zeros to the round's length.</summary>
    /// <exception cref="NoAnswerException">The disclosure log refuses the answer.</exception>
    public ExactAnswer Answer(RoundOrder order, JointProgress progress, CancellationToken cancellation)
    {
        var (table, book) = Read(order, progress, cancellation);
        void EnterInLog() => book?.Enter(EntryOf(order, progress, table), _isApproved);
        TableAdmission.Concealing(source, progress.Task.Filter, () => ExactGroup.Enter(EnterInLog));
        long[] answer = Sums(order.Run, progress, table, cancellation);
        Array.Resize(ref answer, order.Length);
        return new ExactAnswer(answer) { Book = book, Exemption = keepsBook ? LogExemption.None : LogExemption.NoLog };
    }

    /// <summary>Shows warnings to the owner.</summary>
    public void Warn(IEnumerable<Diagnostic> warnings)
    {
        foreach (var warning in warnings)
        {
            TableRead.Warn(source().Path, warning with { Text = $"{char.ToUpperInvariant(warning.Text[0])}{warning.Text[1..]}" });
        }
    }

    private static ExactAnswers EntryOf(RoundOrder order, JointProgress progress, PartyTable table) =>
        new(ExactGroup.Of(order), progress.Settings.MinRows, table.Versions);

    private long[] Sums(RunId run, JointProgress progress, PartyTable table, CancellationToken cancellation)
    {
        if (progress.Trees is not { } trees)
        {
            table.Sample?.WarnOfRounding(progress.Binning.Origins);
            return progress.Binning.Answer(table);
        }

        var (layout, _, units) = progress.Level();
        var sums = LevelSums.Empty(layout, new HistogramPool());
        _grower ??= new TreeGrower(trees, table, Workers.All, new PartyDraws(source(), run));
        _grower.Answer(trees, layout, sums, cancellation);
        return JointLevel.Answer(sums, layout, trees, units);
    }

    private (PartyTable Table, OwnerBook? Book) Read(RoundOrder order, JointProgress progress, CancellationToken cancellation)
    {
        if (_read is null)
        {
            var from = source();
            var book = keepsBook ? OwnerBook.Open(from.Book) : null;
            RunId? beginning = progress.Trees is null ? order.Run : null;
            var fresh = PartyTable.Read(from, progress.Task, book?.Salt, cancellation, clamps: false, least, beginning);
            if (book is not null)
            {
                _isApproved = TreeAdmission.IsApproved(source, book, order, EntryOf(order, progress, fresh), progress.Task);

                // The sums stay secret, so there is no census.
                var rare = new RarePersons(from, progress.Task, fresh.Targets, fresh.Persons, least);
                rare.Require(totals: default, order.Participants.Length, layer: []);
            }

            _read = (fresh, book);
        }

        if (_read is (var table, { } log))
        {
            SiteHistory.AdmitTrees(source, log, order, EntryOf(order, progress, table));
        }

        return _read.Value;
    }
}
