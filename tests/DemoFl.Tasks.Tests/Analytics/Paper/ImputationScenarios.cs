using DemoFl.Analytics.Studies;
using MathNet.Numerics.Distributions;

namespace DemoFl.Analytics.Tests.Paper;

/// <summary>A row of a drawn study, whose fields are those of <see cref="ImputationScenario.Schema"/>.</summary>
internal sealed record DrawnRow(double X, double Z, double Y)
{
    /// <summary>The index of <see cref="Died"/> in <see cref="Values"/>.</summary>
    public const int DiedField = 6;

    public double B { get; init; }

    public double G { get; init; }

    public double Time { get; init; } = 1;

    public double Died { get; init; }

    public double Person { get; init; }

    /// <summary>A further number that the scenario needs, such as a time of entry or a number of trials.</summary>
    public double W { get; init; }

    public double[] Values => [X, Z, Y, B, G, Time, Died, Person, W];
}

/// <summary>A model with known coefficients, and rows of which about 40 % lack x, depending on their outcome.</summary>
/// <param name="Formula">The analysis model.</param>
/// <param name="Truth">The true coefficients, by the names of their terms.</param>
/// <param name="Draw">Draws one person's rows at a site.</param>
internal sealed record ImputationScenario(string Formula, (string Term, double Value)[] Truth, Func<Chance, DrawnRow[]> Draw)
{
    private const string Schema = """
        {"fields": [
          {"name": "x", "type": "number"}, {"name": "z", "type": "number"}, {"name": "y", "type": "number"},
          {"name": "b", "type": "boolean"}, {"name": "g", "type": "string", "categories": ["p", "q", "r"]},
          {"name": "time", "type": "number"}, {"name": "died", "type": "boolean"}, {"name": "person", "type": "integer"},
          {"name": "w", "type": "number"}]}
        """;

    public Func<StudyQuestion, StudyQuestion> Keys { get; init; } = question => question;

    /// <summary>The rows of each of many studies.</summary>
    public int Rows { get; init; } = 1_000;

    public StudyQuestion QuestionOf(int imputations)
    {
        string task = Formula.StartsWith("Surv", StringComparison.Ordinal) ? "cox" : "glm";
        return Keys(new StudyQuestion(task, Schema, IsStrict: false, MinRows: 10) { Formula = Formula, Imputations = imputations });
    }

    /// <summary>Three sites of unlike sizes, with about so many rows in all.</summary>
    public double[][][] SitesOf(int seed, int rows)
    {
        var random = new Random(seed);
        return [.. Enumerable.Range(0, 3).Select(site => RowsOf(new Chance(random, site), rows * (3 + site) / 12))];
    }

    private double[][] RowsOf(Chance chance, int count)
    {
        List<double[]> rows = [];
        while (rows.Count < count)
        {
            int person = rows.Count;
            rows.AddRange(Draw(chance).Select(row => (row with { Person = person }).Values));
        }

        return [.. rows];
    }
}

/// <summary>The draws of one site.</summary>
internal sealed record Chance(Random Random, int Site)
{
    /// <summary>The sites differ in their covariates by this.</summary>
    public double Shift => 0.3 * (Site - 1);

    public double Normal(double mean = 0, double deviation = 1) => MathNet.Numerics.Distributions.Normal.Sample(Random, mean, deviation);

    public double Uniform(double low, double high) => ContinuousUniform.Sample(Random, low, high);

    public double Risk(double probability) => Random.NextDouble() < probability ? 1 : 0;

    public double Odds(double logOdds) => Risk(1 / (1 + Math.Exp(-logOdds)));

    public double Count(double mean) => Poisson.Sample(Random, Math.Max(mean, 1e-9));

    /// <summary>A factor with a mean of 1.</summary>
    public double Frailty(double shape) => Gamma.Sample(Random, shape, shape);

    public double Wait(double logRate) => Exponential.Sample(Random, Math.Exp(logRate));

    /// <summary>A value that is missing in 40 % of the rows if the signal is about standard normal, and more often if it is high.</summary>
    public double Lost(double value, double signal) => Odds(signal - 0.5) == 1 ? double.NaN : value;
}

/// <summary>Each kind of model that takes imputations, and each kind of column, with strong effects.</summary>
internal static class ImputationScenarios
{
    /// <summary>Any fit has a bias that falls with the number of rows. In 1,000, it is 1 to 2 % for the kinds with this many.</summary>
    private const int ManyRows = 4_000;

    private static readonly (string, double)[] Plain = [("x", 1), ("z", -0.5)];

    public static readonly Dictionary<string, ImputationScenario> All = new()
    {
        ["linear, with an interaction and a square"] = new("y ~ b * x + I(x^2)", [("x", 0.5), ("I(x^2)", 0.5), ("b[T.yes]:x", 1)], Curved),
        ["linear, with categories and a site without x"] = new("y ~ x + b + g + z + strata(site)", OfCategories(), c => Mixed(c, false))
        {
            Rows = ManyRows,
        },
        ["linear, with a skewed outcome"] = new("y ~ b", [("b[T.yes]", 3)], Costs) { Keys = question => question with { Robust = true } },
        ["linear, with 1 / x"] = new("y ~ I(1 / x)", [("I(1 / x)", 1.5)], Reciprocal),
        ["linear, with a patient's value"] = new("y ~ x + z + (1 | person)", Plain, c => Visits(c, isConstant: true, isBinary: false)),
        ["linear, with clustered visits"] = new("y ~ x + z + cluster(person)", Plain, c => Visits(c, isConstant: false, isBinary: false))
        {
            Rows = ManyRows,
        },
        ["linear, with an auxiliary column"] = new("y ~ x", [("x", 1)], Auxiliary) { Keys = q => q with { Impute = "z" } },
        ["linear, with propensity weights"] = new("y ~ b", [("b[T.yes]", 1)], Confounded)
        {
            Keys = q => q with { Propensity = "b ~ x + z" },
        },
        ["logistic, with a skewed column"] = new("died ~ x + z", Plain, c => Logistic(c, z => Math.Exp(c.Normal((0.3 * z) - 0.3, 0.7)))),
        ["logistic, with two close columns"] = new("died ~ x + z", [("x", 1.5), ("z", -0.5)], Panel)
        {
            Keys = q => q with { Impute = "w" },
        },
        ["logistic, with many zeros"] = new("died ~ x + z", Plain, c => Logistic(c, z => Math.Pow(Math.Max(0, c.Normal(z / 2)), 1.5))),
        ["logistic, with a patient's value"] = new("died ~ x + z + (1 | person)", Plain, c => Visits(c, isConstant: true, isBinary: true)),
        ["binomial, with trials"] = OfFamily("binomial", "cbind(y, w - y) ~ x + z", Plain, Trials),
        ["log-binomial"] = OfFamily("log-binomial", "died ~ x + z", [("x", 0.8), ("z", -0.2)], Risks),
        ["Poisson, with person-years"] = OfCounts("poisson", (_, mean) => mean),
        ["quasi-Poisson"] = OfCounts("quasipoisson", (c, mean) => mean * c.Frailty(mean / 1.5)),
        ["negative binomial"] = OfCounts("negative-binomial", (c, mean) => mean * c.Frailty(2)),
        ["Poisson, with the time to an event"] = OfFamily("poisson", "died ~ x + z + offset(log(time))", Plain, c =>
            Hazard(c, (x, z) => x - (z / 2))
        ),
        ["Cox, with categories and a site without x"] = new("Surv(time, died) ~ x + b + g + z", OfCategories(), c => Mixed(c, true))
        {
            Rows = ManyRows,
        },
        ["Cox, with an interaction"] = new("Surv(time, died) ~ x * z", [.. Plain, ("x:z", 0.5)], c =>
            Flat(c, (x, z) => x + (z * (x - 1) / 2))
        ),
        ["Cox, with a square"] = new("Surv(time, died) ~ x + I(x^2) + z", [("x", -0.2), ("I(x^2)", 0.5)], c => Flat(c, OfSquare)),
        ["Cox, with a spline"] = new($"Surv(time, died) ~ {Spline} + z", [($"{Spline}[1]", 1), ($"{Spline}[2]", 2)], c =>
            Hazard(c, OfSpline)
        ),
        ["Cox, with tt()"] = new("Surv(time, died) ~ tt(x) + z", OfPeriods(), Changing) { Keys = q => q with { Periods = "0.5" } },
        ["Cox, with a score and another cause"] = new("Surv(time, died) ~ x + z", [("x", 0.5), ("z", -0.5)], OtherCause),
        ["Cox, with delayed entry"] = new("Surv(w, time, died) ~ x + z", Plain, Delayed),
    };

    private const string Spline = "ns(x, knots = 0, Boundary.knots = c(-2, 2))";

    private static (string, double)[] OfCategories() => [("x", 0.8), ("b[T.yes]", 0.8), ("g[T.r]", 0.6)];

    private static (string, double)[] OfPeriods() => [("x:period[(0, 0.5]]", 1), ("x:period[(0.5, inf]]", -0.5)];

    private static ImputationScenario OfFamily(string family, string formula, (string, double)[] truth, Func<Chance, DrawnRow[]> draw) =>
        new(formula, truth, draw) { Keys = question => question with { Family = family } };

    private static ImputationScenario OfCounts(string family, Func<Chance, double, double> overdispersed) =>
        OfFamily(family, "y ~ x + z + offset(log(time))", [("x", 0.7), ("z", -0.5)], chance =>
        {
            var (x, z) = Covariates(chance);
            double years = Math.Exp(chance.Normal(-0.2 * x, 0.7));
            double count = chance.Count(overdispersed(chance, years * Math.Exp(0.3 + (0.7 * x) - (z / 2))));
            return [new(chance.Lost(x, Math.Log(1 + count) - 0.9), z, count) { Time = years }];
        });

    private static (double X, double Z) Covariates(Chance chance)
    {
        double z = chance.Normal();
        return (chance.Normal((0.5 * z) + chance.Shift, 0.85), z);
    }

    private static DrawnRow[] Curved(Chance chance)
    {
        double b = chance.Risk(0.5);
        double x = chance.Normal();
        double y = chance.Normal(((x + (x * x)) / 2) + (b * x));
        return [new(chance.Lost(x, (y - 0.5) / 1.8), 0, y) { B = b }];
    }

    /// <summary>The residuals are skewed, and larger where the mean is. Values are missing completely at random.</summary>
    private static DrawnRow[] Costs(Chance chance)
    {
        double b = chance.Risk(0.5);
        double y = (2 + (3 * b)) * chance.Frailty(1);
        return [new(0, chance.Normal(), y) { B = chance.Lost(b, signal: 0) }];
    }

    /// <summary>Two measurements of one panel correlate at 0.95, and are missing together.</summary>
    private static DrawnRow[] Panel(Chance chance)
    {
        var (x, z) = Covariates(chance);
        double died = chance.Odds((1.5 * x) - (z / 2));
        double known = chance.Lost(x, (1.5 * died) - 0.8);
        return [new(known, z, 0) { Died = died, W = known + chance.Normal(0, 0.33) }];
    }

    private static DrawnRow[] Reciprocal(Chance chance)
    {
        double x = Math.Exp(chance.Normal(0.1, 0.5));
        double y = chance.Normal(1.5 / x);
        return [new(chance.Lost(x, (y - 1.5) / 1.3), 0, y)];
    }

    private static DrawnRow[] Mixed(Chance chance, bool isSurvival)
    {
        var (x, z) = Covariates(chance);
        double b = chance.Odds((0.5 * z) - chance.Shift);
        int g = Categorical.Sample(chance.Random, [1, Math.Exp(0.4 * z), Math.Exp(-0.3 * z)]);
        double[] ofCategory = [0, -0.6, 0.6];
        double effect = (0.8 * x) + (0.8 * b) + ofCategory[g] - (z / 2) - chance.Shift - 0.4;
        var row = Followed(chance, chance.Wait(effect), x, z) with { Y = chance.Normal(effect) };
        double signal = (isSurvival ? row.Died - 0.6 : row.Y / 1.4) - 1;
        return
        [
            row with
            {
                X = chance.Site == 0 ? double.NaN : chance.Lost(x, signal),
                B = chance.Lost(b, signal),
                G = chance.Lost(g, signal),
            },
        ];
    }

    /// <summary>A patient's value is missing at all visits, by the first outcome. A visit's is missing by its own.</summary>
    private static DrawnRow[] Visits(Chance chance, bool isConstant, bool isBinary)
    {
        double own = chance.Normal(chance.Shift, 0.85);
        double intercept = chance.Normal(0, isBinary ? 1 : 1.5);
        DrawnRow[] visits = [.. Enumerable.Range(0, 4).Select(_ => Visit())];
        double first = chance.Lost(own, SignalOf(visits[0]));
        return Array.ConvertAll(visits, visit => visit with { X = isConstant ? first : chance.Lost(visit.X, SignalOf(visit)) });

        double SignalOf(DrawnRow visit) => isBinary ? (2 * visit.Died) - 1 : visit.Y / 2;

        DrawnRow Visit()
        {
            double z = chance.Normal();
            double x = isConstant ? own : chance.Normal(own + (0.3 * z), 0.6);
            double effect = intercept + x - (z / 2);
            return new(x, z, chance.Normal(effect)) { Died = chance.Odds(effect) };
        }
    }

    /// <summary>Values are missing by a later measurement, which the analysis leaves out.</summary>
    private static DrawnRow[] Auxiliary(Chance chance)
    {
        double x = chance.Normal(chance.Shift);
        double y = chance.Normal(x);
        double z = chance.Normal((x + y) / 2);
        return [new(chance.Lost(x, z / 1.5), z, y)];
    }

    private static DrawnRow[] Confounded(Chance chance)
    {
        var (x, z) = Covariates(chance);
        double b = chance.Odds((0.7 * x) - (0.3 * z));
        double y = chance.Normal(b + x - (z / 2));
        return [new(chance.Lost(x, (y - 0.5) / 1.5), z, y) { B = b }];
    }

    private static DrawnRow[] Logistic(Chance chance, Func<double, double> columnOf)
    {
        double z = chance.Normal();
        double x = columnOf(z);
        double died = chance.Odds(x - (z / 2) - 1.2);
        return [new(chance.Lost(x, (1.5 * died) - 0.6), z, 0) { Died = died }];
    }

    private static DrawnRow[] Trials(Chance chance)
    {
        var (x, z) = Covariates(chance);
        int trials = chance.Random.Next(1, 8);
        double events = Enumerable.Range(0, trials).Sum(_ => chance.Odds(x - (z / 2)));
        return [new(chance.Lost(x, (3 * events / trials) - 1.5), z, events) { W = trials }];
    }

    private static DrawnRow[] Risks(Chance chance)
    {
        double z = chance.Uniform(-1, 1);
        double x = chance.Uniform(-1, 1) + (0.2 * z);
        double died = chance.Risk(Math.Exp((0.8 * x) - (0.2 * z) - 2));
        return [new(chance.Lost(x, (1.5 * died) - 0.3), z, 0) { Died = died }];
    }

    private static DrawnRow[] Hazard(Chance chance, Func<double, double, double> effectOf)
    {
        var (x, z) = Covariates(chance);
        return Lacking(chance, Followed(chance, chance.Wait(effectOf(x, z) - 0.5), x, z));
    }

    /// <summary>With a normal x, one row's hazard would now and then dominate its site, and the fit would be refused.</summary>
    private static DrawnRow[] Flat(Chance chance, Func<double, double, double> effectOf)
    {
        var (score, z) = Covariates(chance);
        double x = 2.2 * Math.Tanh(score / 1.8);
        return Lacking(chance, Followed(chance, chance.Wait(effectOf(x, z) - 0.5), x, z));
    }

    private static double OfSquare(double x, double z) => (0.5 * x * x) - (0.2 * x);

    private static double OfSpline(double x, double z) => SplineColumns[0]([x]) + (2 * SplineColumns[1]([x]));

    private static Func<double[], double>[] SplineColumns =>
        field ??= [
            .. new CoxAnalysis(All["Cox, with a spline"].QuestionOf(2)).Formula.Splines.Values.Single().Columns.Select(c => c.Evaluate),
        ];

    private static DrawnRow[] Changing(Chance chance)
    {
        var (x, z) = Covariates(chance);
        double early = chance.Wait(x - (z / 2) - 0.5);
        double time = early <= 0.5 ? early : 0.5 + chance.Wait(-(x + z) / 2);
        return Lacking(chance, Followed(chance, time, x, z));
    }

    /// <summary>A score from 0 to 4 also raises the hazard of another cause, which censors.</summary>
    private static DrawnRow[] OtherCause(Chance chance)
    {
        var (latent, z) = Covariates(chance);
        double score = Math.Clamp(Math.Round(1.3 + (1.3 * latent)), 0, 4);
        double time = chance.Wait(((score - z) / 2) - 1);
        double other = chance.Wait((0.8 * score) - 1.5);
        return Lacking(chance, new(score, z, 0) { Time = Math.Min(time, other), Died = time < other ? 1 : 0 });
    }

    private static DrawnRow[] Delayed(Chance chance)
    {
        var (x, z) = Covariates(chance);
        double entry = chance.Uniform(0, 1);
        double time = chance.Wait(x - (z / 2) - 0.5);
        var row = Followed(chance, time - entry, x, z);
        return time <= entry ? [] : Lacking(chance, row with { W = entry, Time = entry + row.Time });
    }

    /// <summary>Follow-up ends at random, or with the study.</summary>
    private static DrawnRow Followed(Chance chance, double time, double x, double z)
    {
        double end = Math.Min(chance.Wait(-1.2), 3);
        return new(x, z, 0) { Time = Math.Min(time, end), Died = time < end ? 1 : 0 };
    }

    private static DrawnRow[] Lacking(Chance chance, DrawnRow row) =>
        [row with { X = chance.Lost(row.X, (1.5 * row.Died) - 0.8 + (0.3 * row.Z)) }];
}
