using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Evaluations;

/// <summary>One evaluation job's entries in the disclosure log of a trainer's data. A refusal is a <see cref="NoAnswerException"/>.</summary>
internal sealed class EvaluationLog(OwnerTableSource source)
{
    private readonly QueryLog _log = new(source);
    private string? _recordedGroup;

    public OwnerBook Book => _log.Book;

    /// <summary>Asks the owner before a set of sites that is within k of an earlier evaluation's.</summary>
    public void Admit(RoundOrder order, int minSites)
    {
        _log.Check(order, query: null);
        if (source.AsksOwner)
        {
            new SiteHistory(source, Book, order).RequireApprovalOf(FitOf(order), columns: [], minSites, trains: false);
        }
    }

    /// <summary>Logs an answer before it leaves. The steps of the curves must follow each other, as those of a study's fit do.</summary>
    public void Record(RoundOrder order, EvaluationState state, SiteResult[] results)
    {
        var request = state.Request;
        if (_recordedGroup != ExactGroup.Of(order))
        {
            Admit(order, Math.Max(state.MinSites, Studies.Study.DefaultMinSites));
            int examples = int.CreateSaturating(results[0].Examples);
            string level = Declarations.Of(order).NeedsApproval ? "approved" : ProtectionLevel.Audited.Name();
            var rows = new RowSetSketch(examples, examples, [], []);
            var question = new LoggedQuestion($"{order.Run}", source.Author, $"{request}", level, request.MinRows, state.Parties, [rows]);
            ExactGroup.Enter(() => Book.EnterQuestion(question));
            _recordedGroup = ExactGroup.Of(order);
        }

        // A job that ends at its count of contributors has revealed nothing to compare with.
        if (state.Census is not [])
        {
            FitOf(order).AppendTo(source.Book);
        }

        var query = new TableQuery(Protection.Audited, $"{request}", request.MinRows, OwnerTable.Of(0, [], salt: 0), [], []);
        _log.Steps.Enter(order, query, state.CurveSteps, state.ToState());
    }

    private static LoggedFit FitOf(RoundOrder order) => new($"{order.Run}", QueryLevels.PartiesOf(order), IsEvaluation: true);
}
