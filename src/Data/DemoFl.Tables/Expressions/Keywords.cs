namespace DemoFl.Tables.Expressions;

/// <summary>The names that stand for a value, unless a column has them.</summary>
internal static class Keywords
{
    public static bool IsMissing(string name) => name is "NA" or "NA_real_" or "NA_integer_" or "NA_character_";

    public static bool IsInfinity(string name) => name is "inf" or "Inf" or "np.inf";

    /// <summary>Null if the name is no truth value.</summary>
    public static bool? TruthOf(string name)
    {
        if (name is "T" or "F")
        {
            return name == "T";
        }

        return bool.TryParse(name, out bool truth) ? truth : null;
    }

    /// <summary>Null if the name is no keyword.</summary>
    /// <exception cref="ExpressionException">It is a keyword that has no value in a row.</exception>
    public static RowExpression? Bind(Syntax name)
    {
        if (TruthOf(name.Value) is { } truth)
        {
            return Named(new RowExpression(FieldType.YesNo, _ => truth ? 1 : 0), key: $"{truth}");
        }

        if (IsMissing(name.Value))
        {
            return Named(new RowExpression(FieldType.Number, _ => RowExpression.StatedMissing), key: "NA");
        }

        if (IsInfinity(name.Value))
        {
            throw name.Error("an infinite value can only be an edge of cut; elsewhere, leave the bound out");
        }

        return name.Value switch
        {
            "pi" => Named(RowExpression.Constant(Math.PI), key: "pi"),
            "NULL" or "NaN" or "None" or "np.nan" => throw name.Error("write a missing value as NA"),
            "." => throw name.Error("a dot stands for all other columns only as a term of a formula"),
            _ => null,
        };

        RowExpression Named(RowExpression value, string key) => value with { Name = name.Value, Source = name.Value, Key = key };
    }
}
