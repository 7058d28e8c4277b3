using System.Globalization;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Reporting;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Finds the persons of one site whom a model without noise would show, and asks its owner: those of a class that is rare at all sites
/// together, and one whose extreme value dominates a column. One call at a time.
/// </summary>
/// <param name="source">The dataset.</param>
/// <param name="task">The job's columns.</param>
/// <param name="targets">The target of each training row.</param>
/// <param name="persons">Their persons; null if each is a different one.</param>
/// <param name="minRows">The fewest persons who hide each other.</param>
internal sealed class RarePersons(OwnerTableSource source, TableTask task, float[] targets, Persons? persons, int minRows)
{
    /// <summary>Without a census, a class is rare if this site has at most so many persons in it.</summary>
    private const int MostUncounted = 2;

    /// <summary>The findings under the totals that the server has named last.</summary>
    private (ValueList<int> Totals, Ask? Request)? _known;

    /// <summary>The training rows, if the model has a weight for each input; null for trees, whose bins hide an extreme input.</summary>
    public Dataset? Inputs { get; init; }

    /// <summary>The targets of the held-out rows.</summary>
    public float[] HeldOut { get; init; } = [];

    /// <summary>Whether a round may have only some of the sites, so that the totals of all do not clear a class.</summary>
    public bool HasPartialRounds { get; private set; }

    /// <summary>The check for a model with a weight for each input.</summary>
    public static RarePersons OfTraining(OwnerTableSource source, TableTask task, TrainTest rows, int minRows) =>
        new(source, task, TargetCensus.TargetsOf(rows.Train), rows.Train.Persons, minRows)
        {
            Inputs = rows.Train,
            HeldOut = TargetCensus.TargetsOf(rows.Test),
        };

    /// <summary>Notes that a round's sum may lack sites whose persons the totals have counted.</summary>
    public void NotePartialRounds()
    {
        if (!HasPartialRounds)
        {
            HasPartialRounds = true;
            _known = null;
        }
    }

    /// <summary>Returns if the site may answer a round that makes the model.</summary>
    /// <param name="totals">The result of the <see cref="TargetCensus"/>; empty if the job has had none.</param>
    /// <param name="parties">The number of the round's parties.</param>
    /// <param name="layer">The model's <see cref="PreparationLayer"/>; empty if it has none.</param>
    /// <exception cref="NoAnswerException">The owner's approval is missing.</exception>
    public void Require(ValueList<int> totals, int parties, ReadOnlySpan<float> layer)
    {
        if (!source.AsksOwner)
        {
            return;
        }

        if (_known?.Totals != totals)
        {
            long[] own = TargetCensus.Count(task.Objective, targets, persons);
            int[]? pooled = totals.Count == own.Length ? [.. totals] : null;
            double sites = pooled is null ? parties : Math.Max(1, pooled.Sum(total => (double)total) / own.Sum());
            _known = (totals, RequestOf([.. RareClasses(own, pooled), .. Outliers(sites, layer)]));
        }

        if (_known.Value.Request is { } request)
        {
            source.Consent.AwaitFurther(request);
        }
    }

    private static string Quoted(string name) => $"'{RequestWords.Clipped(name, words: 2)}'";

    private IEnumerable<Finding> RareClasses(long[] own, int[]? pooled)
    {
        long[] heldOut = TargetCensus.Count(task.Objective, HeldOut, persons: null);
        foreach (var (cell, count) in own.Index())
        {
            bool isRareInTotal = pooled?[cell] < minRows;
            bool isRare = pooled is null ? count + heldOut[cell] <= MostUncounted : isRareInTotal || HasPartialRounds;
            if (count == 0 || count >= minRows || !isRare || (task.Objective.IsRegression && cell != TargetCensus.NonZero))
            {
                continue;
            }

            string value = task.Objective.IsRegression ? "a value other than 0" : Quoted(LabelOf(cell));
            string who = count == 1 ? "One of your persons has" : $"{count} of your persons have";

            // The totals are rounded down.
            string have = minRows % SmallestCount.Usual == 0 ? "have" : "may have";
            string total = isRareInTotal ? $"all sites together {have} fewer than {minRows}" : "the other sites of a round may have none";
            yield return new Finding(
                $"{who} {value} in {Quoted(task.Target.Name)}, and {total}. "
                    + "The model can show their other columns to everyone who gets it.",
                !isRareInTotal
                    ? "Deny, unless you know that the other sites have such persons too."
                    : "Deny, and ask for broader classes, more sites or differential privacy.",
                Key: $"class {cell} {count}"
            );
        }
    }

    private string LabelOf(int cell) => task.Target.Levels.ElementAtOrDefault(cell) ?? $"{cell}";

    private List<Finding> Outliers(double sites, ReadOnlySpan<float> layer)
    {
        List<Finding> found = [];
        foreach (var (name, values, stdDev) in NumericColumns(layer))
        {
            if (DominantPerson.Find(values(), persons) is { } person && person.Dominates(sites, stdDev))
            {
                string value = person.Value.ToString("G6", CultureInfo.InvariantCulture);
                string text =
                    $"One of your persons has the extreme value {value} in {Quoted(name)}, which outweighs those of all sites. "
                    + "The model can show that person's other columns to everyone who gets it.";
                const string Advice = "Check the value. If it is right, deny, and ask for a transformed column or differential privacy.";
                found.Add(new Finding(text, Advice, Key: $"outlier {name} {value}"));
            }
        }

        return found;
    }

    /// <summary>The columns in which an extreme value moves the model, each with its pooled standard deviation if known.</summary>
    private List<NumericColumn> NumericColumns(ReadOnlySpan<float> layer)
    {
        List<NumericColumn> columns = [];
        double? ofTarget = null;
        if (Inputs is { } rows && !layer.IsEmpty)
        {
            PreparationLayer.Split(layer.ToArray(), out _, out var scales, out _, out var target);
            ofTarget = task.Objective.Loss == LossKind.Squared ? target[1] : null;
            foreach (var column in new TablePreparation(task).Columns)
            {
                // The model ignores an input whose scale is 0.
                if (column is { Feature: { } input, Field.HasLevels: false } && scales[input] != 0)
                {
                    columns.Add(new(column.Field.Name, () => column.ValuesIn(rows), column.IsScaled ? 1 / scales[input] : null));
                }
            }
        }

        // The other losses bound the gradient of an extreme target.
        if (task.Objective.Loss is LossKind.Squared or LossKind.Poisson)
        {
            columns.Add(new(task.Target.Name, () => Array.ConvertAll(targets, value => (double)value), ofTarget));
        }

        return columns;
    }

    /// <summary>The analyst learns the request's ID, so its terms say nothing about the rows.</summary>
    private Ask? RequestOf(Finding[] findings)
    {
        if (findings is not [var worst, .. var others])
        {
            return null;
        }

        const string Title = "a model that shows one or a few persons";
        string scope = TextTable.Printable($"{string.Join(", ", task.ColumnNames)} where {task.FilterText ?? "true"}");
        var finding = new RequestFinding(Risk.High, worst.Text, worst.Advice);
        return new Ask(AskKind.Question, $"question: {Title}\ncolumns: {scope}\n", Title)
        {
            Disclosures = [.. findings.Select(found => Ask.IdOf(found.Key))],
            Details = [.. others.Select(found => found.Text)],
            Summary = new RequestSummary(finding, $"{targets.Length:N0} of your rows", task.ColumnNames, RequestRatings.ModelRecipients)
            {
                Also = others is [] ? "The approval also covers later models of these columns." : "Further such persons are listed below.",
            },
        };
    }

    private sealed record Finding(string Text, string Advice, string Key);

    private sealed record NumericColumn(string Name, Func<double[]> Values, double? StdDev);
}
