using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Passes the training on a table through its <see cref="SiteHistory"/>: once as a run begins, and at each evaluation. One call at a time.
/// </summary>
/// <param name="dataset">The table.</param>
/// <param name="columns">The columns that the job reads.</param>
/// <param name="kMin">The job's k_min.</param>
internal sealed class FitSites(Func<OwnerTableSource> dataset, string[] columns, int kMin)
{
    private RunId? _admitted;
    private RoundOrder? _lastOfAll;

    /// <summary>Admits a round of preparation or training. A sample of the sites is judged by the run's last round with all.</summary>
    /// <exception cref="NoAnswerException">The owner's approval is missing.</exception>
    public void AdmitTraining(RoundOrder order, bool hasAllSites)
    {
        _lastOfAll = hasAllSites ? order : _lastOfAll;
        if (_admitted != order.Run && _lastOfAll?.Run == order.Run)
        {
            Admit(_lastOfAll, isEvaluation: false);
            _admitted = order.Run;
        }
    }

    /// <inheritdoc cref="AdmitTraining" path="/exception"/>
    public void AdmitEvaluation(RoundOrder order)
    {
        AdmitTraining(order, hasAllSites: false);
        Admit(order, isEvaluation: true);
    }

    private void Admit(RoundOrder order, bool isEvaluation)
    {
        var source = dataset();
        var fit = new LoggedFit($"{order.Run}", QueryLevels.PartiesOf(order), isEvaluation);
        if (source.AsksOwner)
        {
            new SiteHistory(source, OwnerBook.Open(source.Book), order).RequireApprovalOf(fit, columns, kMin);
        }

        fit.AppendTo(source.Book);
    }
}
