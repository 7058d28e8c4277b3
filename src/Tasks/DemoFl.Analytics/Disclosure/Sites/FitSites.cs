using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Passes the training on a table through its <see cref="SiteHistory"/>: as a run begins, and at each evaluation. One call at a time.
/// </summary>
/// <param name="dataset">The table.</param>
/// <param name="columns">The columns that the job reads.</param>
/// <param name="kMin">The job's k_min.</param>
internal sealed class FitSites(Func<OwnerTableSource> dataset, string[] columns, int kMin)
{
    private RunId? _admitted;
    private RoundOrder? _refused;

    /// <summary>Admits an attempt at the preparation. A denial ends the run: without this site, the others would be asked again.</summary>
    /// <exception cref="NoAnswerException">The owner's approval is missing.</exception>
    public void AdmitPreparation(RoundOrder order)
    {
        try
        {
            AdmitFirstRound(order);
        }
        catch (NoAnswerException refusal)
        {
            throw new NoAnswerException(refusal.Message, refusal) { Cause = DeclineCause.ChangedSites };
        }
    }

    /// <summary>Admits a later round. It is checked if it is this site's first, unless it has only a sample of the sites.</summary>
    /// <inheritdoc cref="AdmitPreparation" path="/exception"/>
    public void AdmitTraining(RoundOrder order, bool hasAllSites)
    {
        if (_refused?.Run == order.Run)
        {
            AdmitFirstRound(hasAllSites ? order : _refused);
        }
        else if (hasAllSites && _admitted != order.Run && !HasBegun($"{order.Run}"))
        {
            AdmitFirstRound(order);
        }

        _admitted = order.Run;
    }

    /// <inheritdoc cref="AdmitPreparation" path="/exception"/>
    public void AdmitEvaluation(RoundOrder order)
    {
        AdmitTraining(order, hasAllSites: false);
        Admit(order, isEvaluation: true);
    }

    private bool HasBegun(string run) => LoggedFit.Read(dataset().Book).Exists(fit => fit.Run == run && fit.IsAttempt);

    private void AdmitFirstRound(RoundOrder order)
    {
        _refused = order;
        Admit(order, isEvaluation: false);
        _admitted = order.Run;
        _refused = null;
    }

    private void Admit(RoundOrder order, bool isEvaluation)
    {
        var source = dataset();
        var fit = new LoggedFit($"{order.Run}", QueryLevels.PartiesOf(order), isEvaluation) { Kind = FitKind.Attempt };
        if (source.AsksOwner)
        {
            new SiteHistory(source, OwnerBook.Open(source.Book), order).RequireApprovalOf(fit, columns, kMin);
        }

        fit.AppendTo(source.Book);
    }
}
