using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>Progress report during training: validation metrics, feature importance and the latest tree.</summary>
internal static class TreePlots
{
    /// <summary>Number of top features shown.</summary>
    private const int MostBars = 15;

    public static SubjectReport Report(TreeProgress progress)
    {
        var quality = progress.Qualities.LastOrDefault();
        var report = quality is null ? new SubjectReport() : new SubjectReport { HeldOut = new Judgement(quality.Loss, quality.Accuracy) };
        if (progress.Round == 0 || progress.Growing[0].Depth > 0)
        {
            // No tree was completed in this round.
            return report;
        }

        var kept = progress.Qualities.LastOrDefault(earlier => earlier.Rounds == progress.ModelRounds) ?? quality;
        string best = kept is null ? "" : $" ({ScoreOf(progress, kept)}lowest loss after {progress.BestRound})";
        string title = $"Feature importance (gain) in %, after {progress.Round} boosting rounds{best}";
        return Of(progress.ToModel(), title) with { HeldOut = report.HeldOut };
    }

    /// <summary>A model's feature importance and its last tree.</summary>
    public static SubjectReport Of(BoostedTrees model, string title)
    {
        var features = FeatureImportance.Of(model);
        double all = Math.Max(double.Epsilon, features.Sum(f => f.Gain));
        var bars = features.Take(MostBars).Select(feature => new PlotBar(feature.Name, 100 * feature.Gain / all));
        return new SubjectReport { Plot = new Plot(title, [.. bars]), Drawing = TreePicture.Draw(model, model.Trees.Length - 1) };
    }

    private static string ScoreOf(TreeProgress progress, TreeQuality quality)
    {
        if (progress.Ranking is { Auc: >= 0 } ranking)
        {
            double error = Math.Ceiling(ranking.Error * 1e4) / 1e4;
            return $"AUC {NumberText.Of(ranking.Auc)} ± {NumberText.Trimmed(error)} after {ranking.Rounds}, ";
        }

        return double.IsNaN(quality.Score) ? "" : $"R2 {NumberText.Of(quality.Score)} after {quality.Rounds}, ";
    }
}
