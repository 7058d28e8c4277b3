using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Reporting;

namespace DemoFl.Learning;

/// <summary>
/// Compares a job's rows with those of a dataset's earlier models. Two models of one target whose rows differ in a few persons differ by
/// those persons' values, whatever their other settings are.
/// </summary>
internal sealed class CloseTraining
{
    private readonly TrainedRows _own;
    private readonly int _minRows;

    /// <summary>The earlier models whose difference from these rows no model has shown yet.</summary>
    private readonly (TrainedRows Earlier, int Persons)[] _unreleased;

    /// <param name="own">The job's rows.</param>
    /// <param name="earlier">The dataset's record.</param>
    /// <param name="minRows">The fewest persons who hide each other.</param>
    /// <param name="isWholeCohort">Whether the job has its project's cohort, whose versions that project compares itself.</param>
    /// <param name="isRevoked">Whether the owner has taken back her approval of the request with this ID.</param>
    public CloseTraining(TrainedRows own, IReadOnlyList<TrainedRows> earlier, int minRows, bool isWholeCohort, Predicate<string> isRevoked)
    {
        _own = own;
        _minRows = minRows;
        var distances = earlier.Select(entry => (Earlier: entry, Persons: own.DistanceBelow(minRows, entry) ?? -1)).ToArray();
        var same = Array.FindAll(distances, other => other.Persons == 0);
        if (same.Any(known => known.Earlier.Request is { } request && isRevoked(request)))
        {
            // Earlier models on these rows no longer vouch for them.
            same = [];
        }

        var close = Array.FindAll(distances, other => other.Persons > 0);
        Exists = close is not [];
        EarlierRequests = [.. same.Select(known => known.Earlier.Request).OfType<string>()];
        _unreleased = Array.FindAll(close, other => !IsReleased(other.Earlier, other.Persons) && !IsComparedByProject(other.Earlier));

        bool IsReleased(TrainedRows other, int persons) => same.Any(known => known.Earlier.DistanceBelow(minRows, other) >= persons);

        bool IsComparedByProject(TrainedRows other) => isWholeCohort && (other.Project, other.Text) == (own.Project, own.Text);
    }

    /// <summary>Whether an earlier model has nearly the same rows, even if the owner has accepted that before.</summary>
    public bool Exists { get; }

    /// <summary>The IDs of the requests under which she has accepted these very rows for earlier models.</summary>
    public string[] EarlierRequests { get; }

    /// <summary>The request that the job needs; null if it needs none.</summary>
    /// <param name="version">See <see cref="TrainingRows.Version"/>.</param>
    /// <param name="columns">The job's columns, if the node knows them.</param>
    public Ask? ToRequest(string version, string[] columns)
    {
        if (_unreleased is [])
        {
            return null;
        }

        var (closest, persons) = _unreleased.MinBy(other => other.Persons);
        string who = persons == 1 ? "one person" : $"as few as {persons} persons";
        var finding = new RequestFinding(
            Risk.High,
            $"Your rows differ in {who} from those of {closest.Job}. The difference of the two models can show their values to "
                + "everyone who gets both.",
            $"Deny until at least {_minRows} persons have changed, or ask for the earlier rows or for differential privacy."
        );
        string text = TextTable.Printable(_own.Text);
        string terms = $"question: {text} on nearly the same rows\ncolumns: {TextTable.Printable(string.Join(", ", columns))}\n";
        return new Ask(AskKind.Question, terms, $"{text} on nearly the same rows as {closest.Job}")
        {
            Version = version,
            Disclosures = [.. _unreleased.Select(other => $"{other.Earlier.Job} {other.Earlier.Text}").Distinct()],
            Details = [.. _unreleased.Select(other => Describe(other.Earlier, other.Persons))],
            Summary = new RequestSummary(finding, $"{_own.ByRow.Rows:N0} of your rows", columns, RequestRatings.ModelRecipients)
            {
                Also = "The approval also covers later models on these very rows.",
            },
        };
    }

    private string Describe(TrainedRows earlier, int persons) =>
        $"In {earlier.Job}, {TextTable.Printable(earlier.Text)} had {earlier.ByRow.Rows:N0} rows, and this job has {_own.ByRow.Rows:N0}. "
        + $"Persons added, removed or changed: at least {persons}.";
}
