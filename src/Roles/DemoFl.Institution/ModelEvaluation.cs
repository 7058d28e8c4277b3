using DemoFl.Coordinator.Storage;
using DemoFl.Learning;
using DemoFl.Mesh.Models;
using DemoFl.Protocol;

namespace DemoFl.Institution;

/// <summary>Judges what was agreed on, one model after another and beside everything else, and keeps the best.</summary>
internal sealed class ModelEvaluation(Job job, ModelSnapshot start, ModelShelf models, BestModel best, IInstitutionObserver observer)
{
    private readonly Lock _gate = new();
    private Task _last = Task.CompletedTask;
    private (Round Round, ModelSnapshot? Model) _previous;

    /// <summary>The best model and its round, or null before the first that was judged.</summary>
    public (string Path, Round Round)? Best => best is { Path: { } path, Round: { } round } ? (path, round) : null;

    public void Judge(Agreement.RoundCommitted agreed, bool isTrained)
    {
        lock (_gate)
        {
            _last = _last.ContinueWith(
                _ => JudgeNow(agreed, isTrained), CancellationToken.None, TaskContinuationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    /// <summary>Waits for what is under way.</summary>
    public Task FinishAsync()
    {
        lock (_gate)
        {
            return _last;
        }
    }

    private void JudgeNow(Agreement.RoundCommitted agreed, bool isTrained)
    {
        var (result, model) = (agreed.Result, models.Find(agreed.Result.Model));
        var judged = new Judgement(double.NaN, double.NaN);
        if (!job.Definition.HasWeights)
        {
            var progress = model is null ? null : job.Definition.CreateRounds().ProgressOf(new SubjectState(model.Blob));
            observer.On(new InstitutionEvent.RoundAgreed(agreed.Round, result, judged.Loss, judged.Accuracy) { Progress = progress });
            return;
        }

        if (isTrained && model is not null && result.Counts)
        {
            judged = result.Judged ?? (job is { Model: { } known, HeldOut: { } heldOut } ? Evaluated(known, model, heldOut) : judged);
        }

        var current = (result.History?.ModelRound ?? agreed.Round, model);
        if (isTrained && Candidate(result, current, judged) is (var round, { } candidate, { } quality))
        {
            best.Consider(round, job, candidate, quality);
        }

        _previous = current;
        observer.On(new InstitutionEvent.RoundAgreed(agreed.Round, result, judged.Loss, judged.Accuracy));
    }

    /// <summary>The model that a round's metrics rank: its result, or the one that the parties received. Null if it is not here.</summary>
    private (Round Round, ModelSnapshot? Model, Judgement? Quality) Candidate(
        RoundResult result, (Round Round, ModelSnapshot? Model) current, Judgement own)
    {
        var options = job.Rules.Options;
        if (job.HeldOut is not null && options is not { RanksByNamedMetric: true } && result.History is not { IsLbfgs: true })
        {
            return (current.Round, current.Model, options?.Scored(own) ?? own);
        }

        // A commit need not have a history.
        var round = result.History?.MeasuredRound ?? (job.Model is null ? _previous.Round : current.Round);
        var model = round == current.Round ? current.Model
            : round == default && result.History is not null ? start
            : round == _previous.Round ? _previous.Model
            : null;
        return (round, model, result.History is { } history ? history.Measured : Judgement.OfParties(result.Totals));
    }

    private static Judgement Evaluated(Model known, ModelSnapshot model, Dataset heldOut)
    {
        var evaluation = Evaluator.Evaluate(known, model.Parameters, heldOut, CancellationToken.None, Environment.ProcessorCount);
        return new Judgement(evaluation.Loss, known.Objective.IsRegression ? double.NaN : evaluation.Accuracy);
    }
}
