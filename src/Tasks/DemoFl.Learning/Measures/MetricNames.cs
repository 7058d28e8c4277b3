using System.Text.RegularExpressions;

namespace DemoFl.Learning;

/// <summary>The direction in which a metric improves.</summary>
internal enum MetricDirection
{
    Unknown,
    Lower,
    Higher,
}

/// <summary>Tells errors from scores by the words in their names, such as <c>val_mae</c>, <c>meanSquaredError</c> or <c>HD95</c>.</summary>
internal static partial class MetricNames
{
    public static MetricDirection DirectionOf(string name)
    {
        // "sMAPE" is one word and "valMAPE" is two, so a name is tried whole before it is split at capitals.
        var direction = OfWords(name);
        return direction == MetricDirection.Unknown ? OfWords(InnerCapital().Replace(name, "_")) : direction;
    }

    /// <summary>A note for each metric that is named like an area under a curve, which no mean over sites or batches gives.</summary>
    public static IEnumerable<Diagnostic> NotesOnAreas(IEnumerable<string> names) =>
        from name in names
        where Area().IsMatch(name) || Area().IsMatch(InnerCapital().Replace(name, "_"))
        select EvaluationCodes.AucAveraged.Of(
            name,
            $"The metric '{name}' is averaged over sites or batches, so it is not that of the pooled examples. "
                + "For the pooled AUC, use the task evaluate with curves: true."
        );

    [GeneratedRegex(
        "(?<![a-z])(val|test|mean|macro|micro|roc|pr|m)?(auc(roc|pr)?|auroc|auprc?|roc|(average|avg).?precision)(?![a-z])",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex Area();

    private static MetricDirection OfWords(string name)
    {
        string words = name.ToLowerInvariant().Replace('-', ' ').Replace('_', ' ').Replace('.', ' ');
        var score = Score().Match(words);
        var error = Error().Match(words);
        if (!score.Success && !error.Success)
        {
            return MetricDirection.Unknown;
        }

        // The last known word decides: "dice_loss" is an error, and "error_recall" is a score.
        bool isError = error.Success && (!score.Success || error.Index + error.Length > score.Index + score.Length);
        return isError != Negation().IsMatch(words) ? MetricDirection.Lower : MetricDirection.Higher;
    }

    [GeneratedRegex("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])")]
    private static partial Regex InnerCapital();

    [GeneratedRegex(
        @"\b(val|valid|test|train|eval|mean|avg)?([nrw]?(mae|r?msl?e)|[sw]?m(d|ed)?ape|m(d|ed)ae|wape|mase|mad|r?ms[ps]e|rmsd?|ss[er]|rss"
            + @"|r[as]e|l[12]|huber|hinge|pinball|[bc]?ce|xent|cross ?entropy|nll|ppl|perplexity|bp[bcd]|kl ?(d|div)?|divergence|deviance"
            + @"|brier|crps|[em]ce|[bcdew]er|f[pnd]r|false ?(pos(itive)?|neg(ative)?|alarm|discovery)s?|miss ?rate|misclass[a-z]*"
            + @"|hd|hausdorff|ass?d|fid|lpips|[af]de|epe|mpjpe|abs ?rel|dist(ance)?|residuals?|cost|regret|[ab]ic"
            + @"|abs(olute)? ?(dev(iation)?|diff(erence)?)|[a-z0-9]*((?<!\bg)loss(es)?|err(ors?)?(rate)?))\d*\b",
        RegexOptions.RightToLeft
    )]
    private static partial Regex Error();

    [GeneratedRegex(
        @"\b(acc|[a-z]*accuracy|dice|dsc|m?iou|jaccard|f[12]|fbeta|precision|recall|sensitivity|specificity|t[pn]r|[pn]pv|auc|auroc|auprc"
            + @"|m?ap|r2|mcc|kappa|psnr|ssim|bleu|rougel?|ndcg|mrr|c ?index|concordance|corr(elation)?|(log)?likelihood|reward"
            + @"|skill|free|reduction|(explained|d2|within)\b.*)\d*\b",
        RegexOptions.RightToLeft
    )]
    private static partial Regex Score();

    /// <summary>As in scikit-learn's <c>neg_mean_squared_error</c>, but not the negative class of <c>neg_recall</c>.</summary>
    [GeneratedRegex(@"(?<!(false|true) )\bneg(ative|ated)?(?!.*(recall|precision|f1|acc|class))|\b(one ?minus|inv(erse)?\b)")]
    private static partial Regex Negation();
}
