namespace DemoFl.Analytics.Tests.Audit;

/// <summary>A question about load at level strict.</summary>
/// <param name="Kind">See <see cref="ToString"/>.</param>
/// <param name="Terms">A model's terms, after its event or outcome if that is not load; or a table's groups and further columns.</param>
/// <param name="Reading">The schema.</param>
internal sealed record Probe(string Kind, string[] Terms, Reading Reading = Reading.Plain)
{
    /// <summary>The column that divides a site into strata, or into the groups of a random intercept or of clustered errors.</summary>
    public string? By { get; init; }

    /// <summary>The one of four sites that is not asked; null to ask all.</summary>
    public int? Without { get; init; }

    /// <summary>Whether the auditor asks for each site's own figures, and uses only those.</summary>
    public bool IsBySite { get; init; }

    public string[] Columns =>
        Kind == "statistics" ? [] : [.. Terms.SelectMany(term => term.Split(':')).Append(By).OfType<string>().Distinct()];

    /// <summary>Whether the result has numbers that are linear in load. Other questions can only be refused, or act as decoys.</summary>
    public bool IsLinear => Kind is "table" or "overall" or "formula" or "strata" or "mixed" or "cluster" or "target" or "statistics";

    /// <summary>Whether the analyst could aim it at a person, so that only an owner may allow it.</summary>
    public bool NeedsApproval => Kind is "spline" or "propensity" or "score" or "folds" or "hazard ratio" or "incidence";

    /// <summary>Whether a project answers it unasked. <see cref="CurveAuditor"/> attacks its steps, but not a hazard ratio.</summary>
    public bool IsCurve => Kind is "survival" or "hazard ratio" or "incidence";

    private string Model => $"regression | formula=load ~ {string.Join(" + ", Terms.DefaultIfEmpty("1"))}";

    private string Hazards => $"~ {string.Join(" + ", Terms[1..])}{(By is null ? "" : $" + strata({By})")}";

    public static Probe Draw(Random random)
    {
        var reading = random.Next(5) == 0 ? (Reading)random.Next(1, 5) : Reading.Plain;
        string[] flags =
        [
            .. PlantedTable.Flags,
            .. reading is Reading.Regrouped or Reading.RegroupedOtherwise ? ["age", "age", "age"] : (string[])[],
        ];
        string[] terms = [.. random.GetItems([.. flags, .. PlantedTable.Numbers], random.Next(1, 5)).Distinct()];
        string by = flags[random.Next(flags.Length)];
        string[] others = [.. terms.Except([by]).DefaultIfEmpty(by == "c" ? "b" : "c")];
        string? stratum = random.Next(2) == 0 ? random.GetItems(PlantedTable.Flags.Except([by, .. others]).ToArray(), 1)[0] : null;
        string group = PlantedTable.Groups[random.Next(PlantedTable.Groups.Length)];
        return random.Next(34) switch
        {
            < 8 => new("table", [by, .. terms.Except([by]).Take(random.Next(3))], reading),
            < 11 when terms is [var a, var b, ..] => new("formula", [.. terms, $"{a}:{b}"], reading),
            < 14 => new("formula", terms, reading),
            < 16 => new("strata", terms, reading) { By = stratum },
            < 18 => new("strata", terms, Reading.WithCentres) { By = stratum },
            < 21 => new("target", terms, reading),
            21 => new("survival", [by, random.GetItems(PlantedTable.Flags.Except([by]).ToArray(), 1)[0]], reading),
            < 25 => new("predictor", [.. terms.Prepend(random.Next(2) == 0 ? "count" : by).Distinct()], reading),
            < 28 => new("mixed", terms[random.Next(2)..], reading) { By = group },
            28 => new("cluster", terms, reading) { By = group },
            29 => new("cox", [by, .. others], reading) { By = stratum },
            30 => new(random.Next(3) == 0 ? "aimed entry" : "entry", [by, .. others], reading) { By = stratum },
            31 when stratum is not null => new(random.Next(2) == 0 ? "hazard ratio" : "incidence", [by, stratum], reading),
            31 => new(random.Next(2) == 0 ? "spline" : "propensity", [by, .. others], reading),
            32 => new("filter", [], reading),
            33 when random.Next(2) == 0 => new(random.Next(2) == 0 ? "score" : "folds", terms, reading),
            _ => new("statistics", [], reading),
        };
    }

    /// <summary>Whether it is a question with a formula, or a Table 1.</summary>
    public bool IsStudy => Kind != "target" && Job != "statistics";

    public override string ToString() => IsBySite ? $"{Job} | by-site=true" : Job;

    private string Job =>
        Kind switch
        {
            "table" => $"table-one | by={Terms[0]} | columns={string.Join(',', Terms[1..].Prepend("load"))}",
            "overall" => $"table-one | columns={string.Join(',', Terms.Prepend("load"))}",
            "formula" => Model,
            "strata" => $"{Model} + strata(site{(By is null ? "" : $", {By}")})",
            "mixed" => $"{Model} + (1|{By})",
            "cluster" => $"{Model} + cluster({By})",
            "spline" => $"{Model} + ns(age, [30, 50, 70, 97])",
            "propensity" => $"regression | formula=load ~ {Terms[0]} | propensity={Terms[0]} ~ {string.Join(" + ", Terms[1..])}",
            "survival" => $"survival | formula=Surv(load, {Terms[0]}) ~ {Terms[1]}",
            "hazard ratio" => $"survival | formula=Surv(load, {Terms[0]}) ~ {Terms[1]} | hazard-ratio=true",
            "incidence" => $"survival | formula=Surv(load, {Terms[0]}) ~ 1 | competing={Terms[1]}",
            "cox" => $"cox | formula=Surv(load, {Terms[0]}) {Hazards}",
            "entry" => $"cox | formula=Surv(weight, load, {Terms[0]}) {Hazards}",
            "aimed entry" => $"cox | formula=Surv(load, {PlantedTable.Between}, {Terms[0]}) {Hazards}",
            "predictor" => $"regression | formula={Terms[0]} ~ {string.Join(" + ", Terms[1..].Prepend("load"))} | family=gaussian",
            "target" => $"regression | columns={string.Join(',', Terms)}",
            "score" => $"validate | score={string.Join(" + ", Terms)} | outcome=load",
            "folds" => $"validate | formula=load ~ {string.Join(" + ", Terms)}",
            "filter" => $"trees | where=load < {PlantedTable.Between}",
            _ => "statistics",
        };
}
