using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Evaluations;

/// <summary>The figures of a complete evaluation that each site also computes on its own examples.</summary>
internal sealed class EvaluationSheet
{
    /// <summary>With more figures, a row for each site would not fit a page.</summary>
    private const int MaxColumns = 4;

    private readonly PooledEvaluation _pooled;
    private readonly List<(FigureGroup Group, Func<SiteResult[], OwnGroup> Own)> _groups = [];
    private readonly List<string> _areas = [];

    public EvaluationSheet(PooledEvaluation pooled)
    {
        _pooled = pooled;
        foreach (var (model, census) in pooled.State.Census.Index())
        {
            foreach (var (figure, _) in census.IsShown.Index().Where(shown => shown.Item))
            {
                AddFigure(model, figure);
            }

            foreach (var curve in pooled.Curves.Where(curve => curve.Model == model && curve.Groups is not null))
            {
                AddCurve(curve, measures: census.Classes == 2 ? curve.Measures.Length : 1);
            }
        }

        long examples = (long)pooled.State.Totals[0][0].Count;
        Sheet = new SiteSheet("Measures by site", examples, [.. _groups.Select(entry => entry.Group)])
        {
            Forest = _areas is [] ? ForestOfMetric() : new SiteForest(RocArea.Name, [.. _areas]) { Origin = 0.5 },
            HasSiteColumns = _groups.Sum(entry => entry.Group.Pooled.Length) > MaxColumns,
            Method = "Each site also computed the measures exactly on its own examples",
        };
    }

    public SiteSheet Sheet { get; }

    private int MinRows => _pooled.Request.MinRows;

    private string RareClass => $"fewer than {MinRows} of your examples are in a class, or outside it";

    public OwnSheet Of(SiteResult[] results) =>
        new($"{_pooled.Request}", int.CreateSaturating(results[0].Examples), [.. _groups.Select(entry => entry.Own(results))])
        {
            Objection = Array.Exists(results, result => IsSmall(result.Examples)) ? $"you have fewer than {MinRows} examples" : null,
        };

    private bool IsSmall(double count) => count > 0 && count < MinRows;

    /// <summary>The job's first metric, or else the accuracy, or else the loss.</summary>
    private SiteForest ForestOfMetric()
    {
        string[] shown = [.. _pooled.Request.FigureNames.Where((_, figure) => _pooled.State.Census[0].IsShown[figure])];
        string name = _pooled.Request.Metrics.Intersect(shown).FirstOrDefault(shown[^1]);
        return new SiteForest(name, [.. _pooled.Request.Models.Select((_, model) => _pooled.NameOf(name, model))]);
    }

    private void AddFigure(int model, int figure)
    {
        string name = _pooled.NameOf(_pooled.Request.FigureNames[figure], model);
        _groups.Add((new FigureGroup(name, [new(name, _pooled.State.Totals[model][figure].Value)]), Own));

        OwnGroup Own(SiteResult[] results)
        {
            var own = results[model].Figures[figure];
            string? objection = IsSmall(own.Count) ? $"your trainer's count for it is below {MinRows}" : null;

            // A model that predicts only the frequent class has as many errors as there are other examples.
            if (results[model].Scores is { } scores && IsSmall(scores.Count - Enumerable.Range(0, scores.Classes).Max(scores.CountOf)))
            {
                objection = RareClass;
            }

            return new OwnGroup([new(name, own.Value)], objection);
        }
    }

    /// <summary>Several classes have only their AUCs, because the calibration of the others would describe a withheld class.</summary>
    private void AddCurve(ClassCurve curve, int measures)
    {
        var pooled = Named(curve.Measures);
        _areas.Add(pooled[0].Name);
        _groups.Add((new FigureGroup(measures == 1 ? pooled[0].Name : $"{pooled[0].Name} with calibration", pooled), Own));

        Measure[] Named(Measure[] all) =>
            [
                .. all.Take(measures)
                    .Select(measure => measure with { Name = _pooled.NameOf(_pooled.NameOf(measure.Name, curve), curve.Model) }),
            ];

        OwnGroup Own(SiteResult[] results)
        {
            var scores = results[curve.Model].Scores;
            int inClass = scores?.CountOf(curve.Label) ?? 0;
            bool isRare = scores is not null && IsSmall(Math.Min(inClass, scores.Count - inClass));
            return new OwnGroup(Named(curve.At(scores)), isRare ? RareClass : null);
        }
    }
}
