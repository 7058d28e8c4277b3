using DemoFl.Analytics.Tests.Levels;
using DemoFl.Analytics.Tests.Studies;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Reporting;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Tests.Audit;

internal enum Finding
{
    Nothing,

    /// <summary>The admitted gap that a column's first reading can be a probe.</summary>
    FirstReading,

    /// <summary>The admitted gap: one question isolates the patient at their site, and only with its help do several in the pool.</summary>
    LocallyAlone,

    /// <summary>A linear combination of the published numbers is the patient's load.</summary>
    Recovered,

    /// <summary>Whether a question is refused depends on that load.</summary>
    TellingRefusal,

    /// <summary>A question that needs an approval is answered without one.</summary>
    Unapproved,
}

/// <summary>
/// An analyst who knows every column but load, asks a sequence of questions twice with only the planted patient's load changed, and tries
/// to solve for it. It shares no code with the product's linear test.
/// </summary>
internal sealed class Auditor(PlantedTable table, bool isProtected = true)
{
    /// <summary>How often a refusal must tell. One that only depends on chance does so in at most every second attempt.</summary>
    private const int Attempts = 12;

    /// <summary>Whether the owners state that each row is a different person.</summary>
    public bool CountsRows { get; init; }

    /// <summary>The highest risk that passes unasked in the project that has the questions; null for questions outside a project.</summary>
    public Risk? ProjectRisk { get; init; }

    /// <summary>The findings that the patient's site has logged as passed in the project, with either load.</summary>
    public SortedSet<string> Passed { get; } = [];

    public int Answered { get; private set; }

    /// <summary>Those of the answers that have figures of single sites.</summary>
    public int Released { get; private set; }

    /// <summary>What the owners do with their tables between questions.</summary>
    public Move[] Moves { get; set; } = [];

    /// <summary>Whether they keep their state folders meanwhile.</summary>
    public bool KeepsState { get; init; } = true;

    /// <summary>The reasons for refusing the last sequence's questions.</summary>
    public SortedSet<string> Refusals { get; } = [];

    /// <summary>Sites drop rows at random, with keys that are new in each run, and later refusals can depend on those rows.</summary>
    public async Task<Finding> RunAsync(params Probe[] probes)
    {
        Refusals.Clear();
        var finding = await AttemptAsync(probes);

        // A project's questions are plans, for which no site drops rows.
        int attempts = ProjectRisk is null ? Attempts : 1;
        for (int attempt = 1; isProtected && finding == Finding.TellingRefusal && attempt < attempts; attempt++)
        {
            finding = await AttemptAsync(probes);
        }

        return finding;
    }

    private async Task<Finding> AttemptAsync(Probe[] probes)
    {
        Sum[]?[][] runs = [await AskAsync(probes, PlantedTable.Loads[0]), await AskAsync(probes, PlantedTable.Loads[1])];
        Answered = runs[0].Count(sums => sums is not null);
        Released = runs[0].Where((sums, i) => probes[i].IsBySite && sums is not null).Count();
        var answered = probes.Where((_, i) => runs[0][i] is not null);
        if (ProjectRisk != Risk.Medium && answered.Any(probe => probe.NeedsApproval && (ProjectRisk is null || !probe.IsCurve)))
        {
            return Finding.Unapproved;
        }

        int telling = Array.FindIndex([.. runs[0].Zip(runs[1])], pair => pair.First is null != pair.Second is null);
        if (telling >= 0 && probes[telling].Reading == Reading.Bounded)
        {
            return isProtected && !runs[0][..telling].Any(sums => sums is not null) ? Finding.FirstReading : Finding.TellingRefusal;
        }

        if (!runs.Zip(PlantedTable.Loads).All(run => Math.Abs(Solve([.. run.First.SelectMany(sums => sums ?? [])]) - run.Second) < 0.01))
        {
            return telling >= 0 ? Finding.TellingRefusal : Finding.Nothing;
        }

        // The admitted gap does not cover the difference between two sets of sites.
        if (double.IsNaN(Solve([.. runs[0].Where((_, i) => probes[i].Without is null).SelectMany(sums => sums ?? [])])))
        {
            return Finding.Recovered;
        }

        // Nor does it cover what follows from the figures of single sites alone.
        if (!double.IsNaN(Solve([.. runs[0].Where((_, i) => probes[i].IsBySite).SelectMany(sums => sums ?? [])])))
        {
            return Finding.Recovered;
        }

        int[] neighbours = [.. Enumerable.Range(0, table.Sites.Length).Where(row => table.Sites[row] == table.Sites[table.Patient])];
        // With strata(site), a site keeps its intercept, but its own test counts that sum too.
        Sum total = new(CreateVector.Dense(table.Sites.Length, 1.0), double.NaN);
        Sum[][] answers = [.. runs[0].OfType<Sum[]>()];
        Sum[] others = [.. answers.Where(sums => CombinationOf([.. sums, total], neighbours) is null).SelectMany(sums => sums)];
        return isProtected && answers.Append(others).All(sums => double.IsNaN(Solve(sums))) ? Finding.LocallyAlone : Finding.Recovered;
    }

    private double Solve(Sum[] sums) =>
        sums is not [] && CombinationOf(sums, [.. Enumerable.Range(0, table.Sites.Length)]) is { } factors
            ? factors.Zip(sums, (factor, sum) => factor * sum.Value).Sum()
            : double.NaN;

    /// <summary>The factors with which the sums' weights add up to the patient's mean on these rows; null if there are none.</summary>
    private Vector<double>? CombinationOf(Sum[] sums, int[] rows)
    {
        var weights = CreateMatrix.Dense(rows.Length, sums.Length, (i, j) => sums[j].Weights[rows[i]]);
        var patient = CreateVector.Dense(rows.Length, i => table.ShareOf(rows[i]));
        var norms = CreateMatrix.DenseOfDiagonalVector(weights.ColumnNorms(2).Map(norm => norm > 0 ? 1 / norm : 0));
        var products = (weights * norms).TransposeThisAndMultiply(weights * norms).Evd(Symmetricity.Symmetric);
        var inverse = CreateMatrix.DenseOfDiagonalVector(products.D.Diagonal().Map(value => value > 1e-10 ? 1 / value : 0));
        var factors =
            norms * products.EigenVectors * inverse * products.EigenVectors.Transpose() * norms * weights.TransposeThisAndMultiply(patient);
        return ((weights * factors) - patient).L2Norm() < 1e-5 ? factors : null;
    }

    /// <summary>
    /// Each answer's sums; null for a refusal. One that noisy counts decide has none, since the noise differs between the runs.
    /// </summary>
    private async Task<Sum[]?[]> AskAsync(Probe[] probes, int load)
    {
        using var folder = TemporaryFolder.InMemory();
        var sites = table.In(folder, load);
        var answers = new List<Sum[]?>();
        if (Moves is not [])
        {
            sites.Offer = new MovingTables(folder, Moves, KeepsState).Next;
        }

        for (int site = 0; CountsRows && site < sites.Rows.Count; site++)
        {
            File.WriteAllText($"{sites.SourceOf(site).Book}.person", "{\"column\": \"\"}\n");
        }

        sites.Consents = Array.Exists(probes, probe => probe.IsBySite) ? [true, true, true] : null;
        var changing = Array.Exists(probes, probe => probe.Without is not null) ? new ChangingSites(folder, sites) : null;
        var project = ProjectRisk is { } risk ? new ProjectSites(folder, sites, risk) : null;
        foreach (var probe in probes)
        {
            // A filter's refusal comes from the log's rule on counts, which only the need for an approval keeps from telling.
            sites.KeepsBooks = isProtected || probe.Kind == "filter";
            sites.IsAudited = !isProtected;
            folder.Write("schema.json", PlantedTable.SchemaOf(probe.Reading));
            try
            {
                if (probe.Kind == "filter")
                {
                    await (project?.BeginAsync($"{probe}") ?? sites.BeginAsync($"{probe}"));
                    answers.Add([]);
                    continue;
                }

                string asked = string.Concat("abcd".Where((_, site) => site != probe.Without));

                // An analyst who looks for a patient does not let a refusal of repeated persons stop her.
                string job = table.Visits > 1 && probe.IsStudy ? $"{probe} | independent-rows=true" : $"{probe}";
                var result = await (project?.AskAsync(job) ?? changing?.ResultAsync(asked, job) ?? sites.AskAsync(job));
                if (probe.IsBySite)
                {
                    answers.Add(SiteSumsOf(probe, result));
                    continue;
                }

                answers.Add(probe.IsLinear ? [.. SumsOf(probe, result)] : []);
            }
            catch (Exception e) when (e is NoAnswerException or InvalidDataException or Tables.MisfitException or FormatException)
            {
                Refusals.Add(e.Message.Split(';')[0]);
                answers.Add(e.Message.Contains("noisy count", StringComparison.Ordinal) ? [] : null);
            }
        }

        Passed.UnionWith(project?.FindingsAt(table.Sites[table.Patient]) ?? []);
        return [.. answers];
    }

    private IEnumerable<Sum> SumsOf(Probe probe, TaskResult result)
    {
        var columns = probe.Columns.ToDictionary(name => name, name => table.Column(name, probe.Reading));
        bool IsUsed(int row) => table.Sites[row] != probe.Without && columns.Values.All(column => !double.IsNaN(column[row]));
        var used = CreateVector.Dense(table.Sites.Length, row => IsUsed(row) ? 1.0 : 0);
        Vector<double> Product(string term) =>
            CreateVector.Dense(used.Count, row => used[row] == 0 ? 0 : term.Split(':').Aggregate(1.0, (x, name) => x * columns[name][row]));
        if (probe.Kind is "statistics" or "overall")
        {
            return [new(used, result.Column("numbers", "mean")[probe.Kind == "overall" ? 0 : ^1] * used.Sum())];
        }

        if (probe.Kind == "table")
        {
            // The first lines are those of load: overall, no and yes.
            double[] n = result.Column("numbers", "n");
            double[] means = result.Column("numbers", "mean");
            return [new(used, n[0] * means[0]), new(Product(probe.Terms[0]), n[2] * means[2])];
        }

        // A coefficient of least squares is a known combination of the outcomes. Rows that a site dropped at random are not known.
        string[] names = [.. result.Tables[0].Rows.Select(row => ((string)row[0]!).Replace("[T.yes]", "").Replace("=yes", ""))];
        double[] coefficients = result.Column("coefficients", "coefficient");
        int[] fitted = [.. Enumerable.Range(0, names.Length).Where(i => !double.IsNaN(coefficients[i]))];
        int[][] groups =
        [
            .. Enumerable
                .Range(0, used.Count)
                .Where(row => used[row] == 1)
                .GroupBy(
                    row => (table.CentreOf(row, probe.Reading), probe.By is { } by ? columns[by][row] : 0),
                    (_, rows) => rows.ToArray()
                ),
        ];
        var intercepts = (probe.Kind == "strata" ? groups : []).Select(rows =>
            CreateVector.Dense(used.Count, i => rows.Contains(i) ? 1.0 : 0)
        );
        var design = CreateMatrix.DenseOfColumnVectors(
            fitted
                .Select(i => names[i].Contains("intercept", StringComparison.OrdinalIgnoreCase) ? used : Product(names[i]))
                .Concat(intercepts)
        );
        var weighted = probe.Kind == "mixed" ? Decorrelated(design, groups, result) : design;
        var estimators = weighted.TransposeThisAndMultiply(design).Inverse().TransposeAndMultiply(weighted);
        return (long)result.Details["rows"]!.GetValue<long>() == used.Sum()
            ? fitted.Select((i, at) => new Sum(estimators.Row(at), coefficients[i]))
            : [];
    }

    /// <summary>Each site's mean of load or first coefficient, as far as it is linear in load; null if they are withheld.</summary>
    private Sum[]? SiteSumsOf(Probe probe, TaskResult result)
    {
        bool isTable = probe.Kind is "table" or "overall";
        var figures = result.Tables.Where(found => found.Name == "by-site").SelectMany(found => found.Rows);
        object?[][] lines = [.. figures.Where(row => $"{row[1]}".StartsWith(isTable ? "load: mean" : "coef", StringComparison.Ordinal))];
        if (lines is [] || lines[0][^1] is true)
        {
            return null;
        }

        var columns = probe.Columns.ToDictionary(name => name, name => table.Column(name, probe.Reading));
        var ofSites = lines[..^1].Select((line, site) => (Site: site, Value: (double)line[2]!)).Where(own => !double.IsNaN(own.Value));
        return probe.IsLinear ? [.. ofSites.Select(own => Verified(new Sum(WeightsAt(own.Site), own.Value)))] : [];

        Sum Verified(Sum sum)
        {
            Assert.Equal(sum.Value, sum.Weights.DotProduct(CreateVector.Dense(table.Column("load", probe.Reading))), 1e-6);
            return sum;
        }

        // By Frisch and Waugh, a coefficient weighs the outcomes by its column's residuals on the other columns.
        Vector<double> WeightsAt(int site)
        {
            bool IsUsed(int row) => table.Sites[row] == site && columns.Values.All(column => !double.IsNaN(column[row]));
            Vector<double> Of(Func<int, double> value) => CreateVector.Dense(table.Sites.Length, row => IsUsed(row) ? value(row) : 0);
            string[] terms = isTable ? [] : [.. probe.Terms, .. probe is { Kind: "strata", By: { } by } ? [by] : (string[])[]];
            List<Vector<double>> basis = [];
            var residual = Of(_ => 1);
            foreach (string term in Enumerable.Reverse(terms))
            {
                basis.AddRange(residual.L2Norm() > 1e-8 ? [residual.Normalize(2)] : []);
                var column = Of(row => term.Split(':').Aggregate(1.0, (product, name) => product * columns[name][row]));
                residual = basis.Aggregate(column, (rest, direction) => rest - (direction * direction.DotProduct(rest)));
            }

            return residual / residual.DotProduct(residual);
        }
    }

    /// <summary>The inverse covariance of the rows times the design, for generalised least squares at the published variances.</summary>
    private static Matrix<double> Decorrelated(Matrix<double> design, int[][] groups, TaskResult result)
    {
        double ratio = Math.Pow(result.Column("", "groupSd")[0] / result.Column("", "residualSd")[0], 2);
        var product = design.Clone();
        foreach (int[] rows in groups)
        {
            var shared = rows.Select(design.Row).Aggregate((a, b) => a + b) * ratio / (1 + (rows.Length * ratio));
            Array.ForEach(rows, row => product.SetRow(row, design.Row(row) - shared));
        }

        return product;
    }

    /// <summary>A published number, which is the sum of these weights times the loads.</summary>
    private sealed record Sum(Vector<double> Weights, double Value);
}
