using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Evaluations;

/// <summary>An evaluation's entries in the disclosure log of a trainer's data. A refusal is a <see cref="NoAnswerException"/>.</summary>
internal sealed class EvaluationLog(OwnerTableSource source)
{
    private readonly QueryLog _log = new(source);
    private string? _recordedGroup;

    public OwnerBook Book => _log.Book;

    /// <summary>Asks the owner before a set of sites that differs from an earlier evaluation's by one or two.</summary>
    public void Admit(RoundOrder order)
    {
        _log.Check(order, query: null);
        if (source.AsksOwner)
        {
            new SiteHistory(source, Book, order).RequireApprovalOf(FitOf(order), columns: [], Studies.Study.DefaultMinSites, trains: false);
        }
    }

    /// <summary>Logs an answer before it leaves. The steps of the curves must follow each other, as those of a study's fit do.</summary>
    public void Record(RoundOrder order, EvaluationState state, SiteResult[] results)
    {
        var request = state.Request;
        if (_recordedGroup != ExactGroup.Of(order))
        {
            Admit(order);
            Enter(order, $"{request}", request.MinRows, int.CreateSaturating(results[0].Examples));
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

    /// <summary>Logs the site's own figures before they leave.</summary>
    public OwnerBook RecordOwn(RoundOrder order, OwnSheet own, int minRows)
    {
        Enter(order, EarlierAnswers.BySite(own.Question), minRows, own.Rows);
        return Book;
    }

    private void Enter(RoundOrder order, string text, int minRows, int examples)
    {
        string level = Declarations.Of(order).NeedsApproval && source.AsksOwner ? "approved" : ProtectionLevel.Audited.Name();
        var rows = new RowSetSketch(examples, examples, [], []);
        var question = new LoggedQuestion($"{order.Run}", source.Author, text, level, minRows, QueryLevels.PartiesOf(order), [rows]);
        ExactGroup.Enter(() => Book.EnterQuestion(question));
    }

    private static LoggedFit FitOf(RoundOrder order) =>
        new($"{order.Run}", QueryLevels.PartiesOf(order), IsEvaluation: true) { Kind = FitKind.Attempt };
}
