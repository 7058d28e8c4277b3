using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// The risks that a Cox model gives at some settings of its covariates. At each time, a setting is one equation in the sites' baseline
/// hazards, so they stay hidden only while there are fewer settings than sites.
/// </summary>
/// <param name="Model">The columns that the model reads and its number of rows, so that rewriting a formula makes no new one.</param>
/// <param name="Settings">The labels of the settings.</param>
internal sealed record BaselineUse(string Model, string[] Settings)
{
    /// <summary>Null for a question without such risks.</summary>
    public static BaselineUse? Of(Study study, OwnerTable table, int rows)
    {
        if (study.Analysis is not CoxAnalysis { Settings: [_, ..] settings } cox)
        {
            return null;
        }

        var columns = cox.Variables.SelectMany(variable => variable.Fields).Distinct().Select(table.NameOf).Order(StringComparer.Ordinal);
        return new BaselineUse($"{rows} rows of {string.Join(", ", columns)}", Array.ConvertAll(settings, setting => setting.Label));
    }

    public bool Repeats(BaselineUse? earlier) => earlier?.Model == Model && !Settings.Except(earlier.Settings).Any();

    /// <summary>The finding that the baselines can be solved for; null if they cannot.</summary>
    /// <param name="name">The question's name.</param>
    /// <param name="cox">The question.</param>
    /// <param name="sites">The number of its sites.</param>
    /// <param name="others">The uses by earlier questions, and by those of the same plan.</param>
    public DisclosureFinding? FindingOf(string name, CoxAnalysis cox, int sites, IEnumerable<BaselineUse> others)
    {
        // If no covariate is left as observed, a site needs no knowledge of the others' rows, and can subtract its own part.
        int unknown = cox.SetsAllCovariates ? sites - 1 : sites;
        var known = others.Where(other => other.Model == Model).SelectMany(other => other.Settings);
        if (known.Union(Settings).Count() < unknown)
        {
            return null;
        }

        string key = $"Risks can give the site's baseline hazard of {cox.Survival.Time.Name} and {cox.Survival.Event.Name}.";
        return new DisclosureFinding(FindingKind.OwnBaseline, [$"'{name}'"], []) { Key = key, Covers = [key] };
    }
}
