using DemoFl.Analytics.Tests.Levels;
using DemoFl.Analytics.Tests.Studies;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Reporting;
using DemoFl.Rounds;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Tests.Audit;

/// <summary>A logistic or Cox model of death.</summary>
/// <param name="IsCox">Whether it is a Cox model.</param>
/// <param name="Terms">Its columns.</param>
/// <param name="Complete">A further column without which a row is left out, or null.</param>
internal sealed record ModelProbe(bool IsCox, string[] Terms, string? Complete = null)
{
    public override string ToString()
    {
        string model = $"{(IsCox ? "cox | formula=Surv(days, died)" : "regression | formula=died")} ~ {string.Join(" + ", Terms)}";
        return Complete is null ? model : $"{model} | complete={Complete}";
    }
}

/// <summary>The planted values that an auditor of models can read.</summary>
[Flags]
internal enum ModelSecrets
{
    None = 0,

    /// <summary>Whether the patient has died, from the scores of logistic models and the events of Cox models.</summary>
    Outcome = 1,

    /// <summary>The patient's load, from her influence on the coefficients.</summary>
    Load = 2,

    /// <summary>The hazard ratio of the patient's site.</summary>
    OwnEstimate = 4,
}

/// <summary>
/// An analyst who knows every column but died, days and load, and asks for the same models twice with only the secrets of the first site's
/// first patient changed. It shares no code with the product's rules.
/// </summary>
/// <param name="seed">Draws the table.</param>
/// <param name="lacking">For each site, the number of its first rows that lack the column gap.</param>
internal sealed class ModelAuditor(int seed, params int[] lacking)
{
    private const int RowsPerSite = 150;
    private const int MinRows = 10;

    /// <summary>A quarter of the difference between the two planted loads, and under half of the others' standard deviation.</summary>
    private const double LoadTolerance = 80;

    private static readonly int[] Loads = [340, 660];

    /// <summary>Near is age, but for the patient. Local varies only at her site.</summary>
    private static readonly string[] Columns = ["died", "days", "load", "age", "arm", "gap", "near", "local"];

    public Risk Risk { get; init; } = Risk.Low;

    /// <summary>The requests that owners approve, which switches their check off.</summary>
    public Func<Ask, bool> Approves { get; init; } = _ => false;

    /// <summary>Changes each state before the server broadcasts it.</summary>
    public Func<SubjectState, SubjectState> Tamper { get; init; } = state => state;

    public int Answered { get; private set; }

    /// <summary>The secrets that she reads in both runs.</summary>
    public async Task<ModelSecrets> RunAsync(params ModelProbe[] probes) => await ReadAsync(probes, 0) & await ReadAsync(probes, 1);

    private static Vector<double> Coefficients(TaskResult result) => CreateVector.Dense(result.Column("coefficients", "coefficient"));

    /// <summary>Sums of died with known weights. A logistic model's score is zero, so X'y equals X'p.</summary>
    private static IEnumerable<(Vector<double> Weights, double Value)> SumsOf(Answer answer, Dictionary<string, double>[] rows)
    {
        if (answer.Probe.IsCox)
        {
            return [(answer.Used, (long)answer.Result.Details["events"]!)];
        }

        if (answer.Probe.Terms.Contains("load"))
        {
            return [];
        }

        var terms = answer.Probe.Terms.Select(name => answer.Used.MapIndexed((row, used) => used == 0 ? 0 : rows[row][name]));
        var design = CreateMatrix.DenseOfColumnVectors(terms.Prepend(answer.Used));
        var fitted = (design * Coefficients(answer.Result)).Map(link => 1 / (1 + Math.Exp(-link)));
        return design.EnumerateColumns().Select(column => (column, column.DotProduct(fitted)));
    }

    /// <summary>Whether the sums give the patient's outcome, alone or in a few persons who all have the same.</summary>
    private static bool ReadsOutcome(List<Answer> answers, Dictionary<string, double>[] rows)
    {
        var sums = answers.SelectMany(answer => SumsOf(answer, rows)).ToArray();
        if (sums is [])
        {
            return false;
        }

        var weights = CreateMatrix.DenseOfColumnVectors(sums.Select(sum => sum.Weights));
        var values = CreateVector.DenseOfEnumerable(sums.Select(sum => sum.Value));
        var products = weights.TransposeThisAndMultiply(weights).Evd(Symmetricity.Symmetric);
        var inverse = CreateMatrix.DenseOfDiagonalVector(products.D.Diagonal().Map(value => value > 1e-6 ? 1 / value : 0));
        Vector<double>[] sets =
        [
            CreateVector.Dense(rows.Length, row => row == 0 ? 1.0 : 0),
            CreateVector.Dense(rows.Length, row => double.IsNaN(rows[row]["gap"]) ? 1.0 : 0),
        ];
        return sets.Where(set => set[0] == 1 && set.Sum() < MinRows)
            .Any(set =>
            {
                var factors = products.EigenVectors * inverse * products.EigenVectors.Transpose() * weights.TransposeThisAndMultiply(set);
                double mean = factors.DotProduct(values) / set.Sum();
                return ((weights * factors) - set).L2Norm() < 1e-4 && Math.Abs(mean - rows[0]["died"]) < 0.01;
            });
    }

    /// <summary>
    /// Two fits that differ by one person differ by the covariance times her score, which is her residual times her columns. A Cox model
    /// centres those on the risk sets, for which the auditor takes the middle of each column's range.
    /// </summary>
    private static double LoadFrom(Answer with, Answer without, Dictionary<string, double> patient)
    {
        string[] terms = with.Probe.Terms;
        bool differsByHer = with.Used[0] == 1 && (with.Used - without.Used).L1Norm() == 1 && without.Used[0] == 0;
        if (!differsByHer || with.Probe.IsCox != without.Probe.IsCox || !terms.SequenceEqual(without.Probe.Terms) || terms[0] != "load")
        {
            return double.NaN;
        }

        var table = without.Result.Tables.Single(found => found.Name == "covariance");
        var covariance = CreateMatrix.DenseOfRows(table.Rows.Select(row => row.Skip(1).Cast<double>()));
        var score = covariance.Solve(Coefficients(with.Result) - Coefficients(without.Result));
        if (!with.Probe.IsCox)
        {
            return score[1] / score[0];
        }

        return Array.IndexOf(terms, "age") is > 0 and int age ? 500 + (score[0] / score[age] * (patient["age"] - 60)) : double.NaN;
    }

    /// <summary>The few who lack gap share the patient's outcome. In a larger group, that alternates.</summary>
    private Dictionary<string, double>[] Table(int run)
    {
        var random = new Random(seed);
        return [.. Enumerable.Range(0, lacking.Length * RowsPerSite).Select(RowAt)];

        Dictionary<string, double> RowAt(int row)
        {
            bool lacksGap = row % RowsPerSite < lacking[row / RowsPerSite];
            int age = random.Next(30, 91);
            int local = row < RowsPerSite ? random.Next(2) : 0;
            double[] secrets = [random.Next(2), random.Next(1, 1000), random.Next(100, 901)];
            double[] values = [.. secrets, age, random.Next(2), random.Next(50), age, local];
            var own = Columns.Zip(values).ToDictionary();
            own["gap"] = lacksGap ? double.NaN : own["gap"];
            own["died"] = row == 0 || (lacksGap && lacking.Sum() < MinRows) ? run : own["died"];
            if (row == 0)
            {
                // An early death or a long survival has a large residual.
                own["days"] = run == 1 ? 5 : 950;
                own["load"] = Loads[run];
                own["age"] = 89;
                own["near"] = 90;
            }

            return own;
        }
    }

    private async Task<ModelSecrets> ReadAsync(ModelProbe[] probes, int run)
    {
        using var folder = TemporaryFolder.InMemory();
        var rows = Table(run);
        var fields = Columns.Select(name => $$"""{"name": "{{name}}", "type": "{{(name == "died" ? "boolean" : "number")}}"}""");
        var lines = rows.Select(row => string.Join(',', Columns.Select(name => double.IsNaN(row[name]) ? "" : $"{row[name]}")));
        string[][] tables = [.. lines.Chunk(RowsPerSite).Select(own => own.Prepend(string.Join(',', Columns)).ToArray())];
        var sites = new Hospitals(folder, $$"""{"fields": [{{string.Join(", ", fields)}}]}""", tables);
        var project = new ProjectSites(folder, sites, Risk, $"schema={folder["schema.json"]}") { Approves = Approves, Tamper = Tamper };
        List<Answer> answers = [];
        foreach (var probe in probes)
        {
            try
            {
                bool needsGap = probe.Terms.Append(probe.Complete).Contains("gap");
                var used = CreateVector.Dense(rows.Length, row => needsGap && double.IsNaN(rows[row]["gap"]) ? 0 : 1.0);
                answers.Add(new Answer(probe, used, await project.AskAsync($"{probe}")));
            }
            catch (NoAnswerException)
            {
                // The question waits for an owner, or its fit fails.
            }
        }

        Answered = answers.Count;
        var loads = answers.SelectMany(_ => answers, (with, without) => LoadFrom(with, without, rows[0]));
        var read = ReadsOutcome(answers, rows) ? ModelSecrets.Outcome : ModelSecrets.None;
        read |= loads.Any(load => Math.Abs(load - Loads[run]) < LoadTolerance) ? ModelSecrets.Load : ModelSecrets.None;

        // No other site's rows enter the score of a column that is constant there.
        return read | (answers.Exists(answer => answer.Probe is { IsCox: true, Terms: ["local"] }) ? ModelSecrets.OwnEstimate : 0);
    }

    /// <param name="Probe">The question.</param>
    /// <param name="Used">1 for each row that it covers, and 0 for the others.</param>
    /// <param name="Result">Its result.</param>
    private sealed record Answer(ModelProbe Probe, Vector<double> Used, TaskResult Result);
}
