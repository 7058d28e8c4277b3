using DemoFl.Analytics;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Sites;

/// <summary>
/// Follows the rows of one job of training or trees. It compares them with those of the dataset's earlier models, records them before the
/// first answer, and stops the job's answers once the owner has removed or corrected one. Thread-safe.
/// </summary>
/// <param name="dataset">The dataset, which the node reads itself.</param>
/// <param name="party">The party's index.</param>
/// <param name="minRows">The fewest persons who hide each other.</param>
/// <param name="openPlace">Opens the place of the dataset's records and requests.</param>
/// <param name="offer">The job as it was first announced.</param>
internal sealed class TrainingReview(LocalDataset dataset, int party, int minRows, Func<OwnerTableSource> openPlace, JobOffer offer)
{
    private const string Withdrawn =
        "its dataset no longer has all rows that the job has read, as after a withdrawal or a correction; "
        + "resume the job to go on with the present rows";

    private readonly Lock _gate = new();
    private JobOffer _job = offer;

    /// <summary>The rows that the job uses; null until they are read, and while they cannot be.</summary>
    private TrainingRows? _rows;
    private bool _hasRead;

    /// <summary>The dataset's last write when it was last found to have all of <see cref="_rows"/>.</summary>
    private DateTime? _written;
    private bool _isRecorded;
    private bool _hasLostRows;

    /// <summary>Noise hides a changed person, and a job's own code has <see cref="TrainingCodeLog"/>.</summary>
    private bool IsCompared => _job.Terms is { Noise: null, CodeSha256: "" };

    /// <summary>The section for the request with which the job is joined; null if it needs none.</summary>
    /// <param name="current">The job as it is announced now.</param>
    /// <param name="needsApproval">Whether the job has a request anyway.</param>
    /// <exception cref="UnreadTableException">The rows must be read first.</exception>
    public Section? SectionAtJoin(JobOffer current, bool needsApproval)
    {
        using var scope = _gate.EnterScope();
        if ((current.Terms.Table?.Text, current.Terms.Noise) != (_job.Terms.Table?.Text, _job.Terms.Noise))
        {
            _hasRead = false;
            _isRecorded = false;
        }

        _job = current;

        // A wait would tell the analyst about the rows of a filter that the owner has not seen. Such a job is compared at its first answer.
        bool mayAsk = needsApproval || current.Terms.Filter is null;
        if (_isRecorded || !IsCompared || !mayAsk)
        {
            return null;
        }

        var place = openPlace();
        if (!place.AsksOwner || TrainedRows.Read(place.Book) is [])
        {
            return null;
        }

        RequireRead();
        if (_rows is null || RequestOf(Compare(place)) is not { } request)
        {
            return null;
        }

        var written = dataset.LastWrite();
        return new Section(place.Place, place.Gate.Stamped(request)) { IsOutdated = () => dataset.LastWrite() != written };
    }

    /// <summary>Returns once the rows are read. A job that reads its dataset as it joins calls this first.</summary>
    /// <inheritdoc cref="SectionAtJoin" path="/exception"/>
    public void RequireRead()
    {
        using var scope = _gate.EnterScope();
        if (!_hasRead)
        {
            throw new UnreadTableException(null, _job.Terms) { Work = TryRead };
        }
    }

    /// <summary>Returns whether an earlier model has nearly the same rows, and the owner has accepted that.</summary>
    /// <exception cref="NoAnswerException">The owner's approval is missing.</exception>
    public bool AcceptsCloseRows()
    {
        using var scope = _gate.EnterScope();
        ReadForFirstAnswer();
        var place = openPlace();
        return place.AsksOwner && Admit(place).Exists;
    }

    /// <summary>Returns if an answer may leave.</summary>
    /// <exception cref="NoAnswerException">A row has been withdrawn, or the owner's approval is missing.</exception>
    public void BeforeAnswer()
    {
        using var scope = _gate.EnterScope();
        ReadForFirstAnswer();
        RequireAllRows();
        if (!_isRecorded && IsCompared)
        {
            // Other jobs may have been answered since this one was joined.
            var place = openPlace();
            var approved = place.AsksOwner ? RequestOf(Admit(place)) : null;
            var entry = EntryAt(place) with { Request = approved?.Id };
            entry.AppendTo(place.Book);
        }

        _isRecorded = true;
    }

    /// <summary>A fault of the dataset is left to the job's own read, which words it.</summary>
    private void TryRead(CancellationToken cancellation)
    {
        using var scope = _gate.EnterScope();
        _written = dataset.LastWrite();
        _rows = ReadOrNull(cancellation);
        _hasRead = true;
    }

    private TrainingRows? ReadOrNull(CancellationToken cancellation)
    {
        try
        {
            return dataset.ReadRows(party, _job.Terms, cancellation);
        }
        catch (Exception e) when (e is NoAnswerException || Refusals.IsExpected(e))
        {
            return null;
        }
    }

    /// <summary>Trees read their dataset in their first round, which may have changed since the join.</summary>
    private void ReadForFirstAnswer()
    {
        bool isOutdated = !_job.Terms.HasWeights && dataset.LastWrite() != _written;
        if (!_isRecorded && (!_hasRead || isOutdated))
        {
            TryRead(CancellationToken.None);
        }

        if (_rows is null && IsCompared)
        {
            _rows = dataset.ReadRows(party, _job.Terms, CancellationToken.None);
        }
    }

    /// <summary>Added rows change nothing: the job goes on without them.</summary>
    private void RequireAllRows()
    {
        var written = dataset.LastWrite();
        if (written != _written)
        {
            // The file may be in the middle of an export, so a later round looks again.
            var present = ReadOrNull(CancellationToken.None)
                ?? throw new NoAnswerException("its dataset has changed, and cannot be read now") { Cause = DeclineCause.Failed };
            _hasLostRows = _rows is null || !_rows.AreAllIn(present);
            _written = written;
        }

        if (_hasLostRows)
        {
            throw new NoAnswerException(Withdrawn);
        }
    }

    private CloseTraining Admit(OwnerTableSource place)
    {
        var close = Compare(place);
        if (RequestOf(close) is { } request)
        {
            place.Consent.AwaitFurther(request);
        }

        place.Consent.RequireEarlier(close.EarlierRequests, waitsInQueue: true);
        return close;
    }

    private CloseTraining Compare(OwnerTableSource place)
    {
        bool isWholeCohort = place.Project is { } project && project.Terms.Where == _job.Terms.Filter;
        return new CloseTraining(EntryAt(place), TrainedRows.Read(place.Book), minRows, isWholeCohort, place.Consent.IsRevoked);
    }

    private Ask? RequestOf(CloseTraining close) => close.ToRequest(_rows!.Version, _job.Terms.Table?.ColumnNames ?? []);

    private TrainedRows EntryAt(OwnerTableSource place)
    {
        string work = _job.Terms.HasWeights ? "training" : "trees";
        return _rows!.Sketch with
        {
            Text = _job.Terms.Filter is { } filter ? $"{work} where {filter}" : work,
            Job = _job.Brief.Number > 0 ? $"job {_job.Brief.Number}" : $"run {$"{_job.Run}"[..8]}",
            Project = place.Project?.Id,
        };
    }
}
