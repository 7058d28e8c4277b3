using DemoFl.Analytics.Studies;
using MathNet.Numerics.Distributions;

namespace DemoFl.Analytics.Tests.Truth;

/// <summary>The way in which one site's patients arise.</summary>
/// <param name="Rows">The number of patients.</param>
/// <param name="Severe">The share with severe disease.</param>
/// <param name="Level">The log odds of treating a mild case; infinite if the site has one arm.</param>
/// <param name="Slope">The log odds ratio of treating a severe one.</param>
/// <param name="Risk">Added to the log hazard and to the score.</param>
/// <param name="Weeks">The longest follow-up.</param>
internal sealed record SiteDesign(int Rows, double Severe = 0.5, double Level = -0.5, double Slope = 1, double Risk = 0, int Weeks = 100);

/// <summary>Sites whose treatment has a known effect. It shares no code with the product's estimates.</summary>
/// <param name="Effect">The conditional log hazard ratio, and the difference in the score.</param>
/// <param name="Sites">The sites.</param>
internal sealed record Population(double Effect, params SiteDesign[] Sites)
{
    private const double BaseHazard = 0.004;
    private const double SevereEffect = 1.4;

    /// <summary>The weekly hazard of a transplant, which ends follow-up.</summary>
    private const double OtherHazard = 0.004;

    private const string Schema = """
        {"fields": [{"name": "severe", "type": "boolean"}, {"name": "treated", "type": "boolean"}, {"name": "weeks", "type": "integer"},
          {"name": "died", "type": "boolean"}, {"name": "transplant", "type": "boolean"}, {"name": "score", "type": "number"}]}
        """;

    public static StudyQuestion Question(string task, string? formula, string? propensity = null) =>
        new(task, Schema, IsStrict: false, MinRows: 10) { Formula = formula, Propensity = propensity };

    public double[][][] Draw(int seed)
    {
        var random = new Random(seed);
        return Array.ConvertAll(Sites, site => Enumerable.Range(0, site.Rows).Select(_ => PatientOf(site, random)).ToArray());
    }

    /// <summary>The share of all patients who would die by a time if all were treated, with or without transplants.</summary>
    public double TreatedRisk(double weeks, bool withTransplants)
    {
        double other = withTransplants ? OtherHazard : 0;
        return Total(Sites, arm: 1, h => h / (h + other) * (1 - Math.Exp(-(h + other) * weeks))) / Sites.Sum(site => site.Rows);
    }

    /// <summary>The marginal log hazard ratio: the root of Cox's expected score if these patients were randomised.</summary>
    public double MarginalLogRatio(bool withinSites)
    {
        return MathNet.Numerics.RootFinding.Bisection.FindRoot(Score, -3, 3, accuracy: 1e-7);

        double Score(double logRatio)
        {
            double score = 0;
            for (double time = 0.5; time < Sites.Max(site => site.Weeks); time++)
            {
                foreach (var stratum in Sites.Where(site => site.Weeks > time).Chunk(withinSites ? 1 : Sites.Length))
                {
                    double AtRisk(int arm) => Total(stratum, arm, h => Math.Exp((arm * logRatio) - ((h + OtherHazard) * time)));
                    double Deaths(int arm) => Total(stratum, arm, h => h * Math.Exp(-(h + OtherHazard) * time));
                    score += Deaths(1) - ((Deaths(0) + Deaths(1)) * AtRisk(1) / (AtRisk(0) + AtRisk(1)));
                }
            }

            return score;
        }
    }

    /// <summary>The expected sum of a function of each patient's hazard.</summary>
    private double Total(SiteDesign[] sites, int arm, Func<double, double> of) =>
        sites.Sum(site => site.Rows * double.Lerp(of(HazardOf(site, 0, arm)), of(HazardOf(site, 1, arm)), site.Severe));

    private double HazardOf(SiteDesign site, int severe, int arm) =>
        BaseHazard * Math.Exp(site.Risk + (SevereEffect * severe) + (Effect * arm));

    private double[] PatientOf(SiteDesign site, Random random)
    {
        int severe = Bernoulli.Sample(random, site.Severe);
        int arm = Bernoulli.Sample(random, 1 / (1 + Math.Exp(-site.Level - (site.Slope * severe))));
        double hazard = HazardOf(site, severe, arm);
        double death = Exponential.Sample(random, hazard);
        double transplant = Exponential.Sample(random, OtherHazard);
        double exit = Math.Min(Math.Min(death, transplant), site.Weeks);
        double score = Normal.Sample(random, Math.Log(hazard), 1);
        return [severe, arm, Math.Ceiling(exit), exit == death ? 1 : 0, exit == transplant ? 1 : 0, score];
    }
}
