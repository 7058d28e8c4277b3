using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Warns of rows that lack a computed value although no cell is missing: log(0), a division by 0, a value outside a cut.</summary>
internal static class UndefinedRows
{
    public static async Task WarnAsync(Study study)
    {
        var variables = study.Analysis.Variables.Concat(study.Cohort.Required);
        var withFilter = variables.Append(study.Cohort.Filter).OfType<RowExpression>();
        RowExpression[] computed = [.. withFilter.Where(IsComputed).DistinctBy(variable => variable.Key)];
        if (computed is [])
        {
            return;
        }

        var round = new StudyRound.Counts(computed.Length, !study.IsStrict, rows =>
            computed.Select(variable => rows.CountUndefined(variable, study.Cohort.Filter, withNoise: study.IsStrict))
        );
        foreach (var (variable, count) in computed.Zip(await study.Sums.AskAsync(round)))
        {
            if (study.SmallCells.IsSurelySome((long)count))
            {
                if (variable.Origin == LevelOrigin.Range)
                {
                    throw new StudyRefusal(
                        $"'{variable.Name}' has values that are not integers; use cut, or list them as the levels of factor"
                    );
                }

                study.Diagnostics.Add(
                    StudyCodes.ValuesUndefined.Of(
                        variable.Name,
                        $"'{variable.Name}' is undefined in {(study.IsStrict ? "about " : "")}{count:N0} "
                            + $"{(count == 1 ? "row" : "rows")} without "
                            + "a missing cell, which then count as missing."
                            + AdviceFor(variable)
                    )
                );
            }
        }
    }

    /// <summary>Whether a variable is neither a plain column nor a constant.</summary>
    private static bool IsComputed(RowExpression variable) => variable.Column is null && !variable.Fields.IsEmpty;

    /// <summary>None for a variable that the analyst did not write, such as a model's prediction.</summary>
    private static string AdviceFor(RowExpression variable) =>
        variable switch
        {
            { Source: "" } => "",
            { Type: Tables.FieldType.Category } => " An interval of cut excludes its lower edge, so use -inf and inf as the outer edges. "
                + "Give factor all levels, and case_when a .default, which may be NA.",
            _ => " Look for a logarithm of 0, a root of a negative number, a division by 0 or a case_when without a .default; "
                + "log1p accepts 0.",
        };
}
