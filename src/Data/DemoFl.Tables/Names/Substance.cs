namespace DemoFl.Tables;

/// <summary>Blood analytes, reported as mass concentration in some countries and molar concentration in others.</summary>
internal static class Substance
{
    private static readonly (string[] Words, double Mass)[] Known =
    [
        (["cholesterol", "chol", "hdl", "ldl"], 38.67),
        (["glucose", "sugar", "fbs", "glu"], 18.016),
        (["triglycerides", "triglyceride", "trig"], 88.57),
        (["creatinine", "crea", "creat"], 11.312),
        (["urea"], 6.006),
        (["bun"], 2.801),
        (["bilirubin", "bili"], 58.47),
        (["calcium"], 4.008),
        (["uric", "urate"], 16.811),
    ];

    /// <summary>The mg/dl per mmol/l of the analyte in a column name; null unless it names exactly one.</summary>
    public static double? MassOf(string name)
    {
        string[] words = NameWords.Of(name);
        var named = Known.Where(s => s.Words.Intersect(words).Any()).ToArray();
        return named.Length == 1 ? named[0].Mass : null;
    }
}
