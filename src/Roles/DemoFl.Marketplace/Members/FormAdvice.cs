using DemoFl.Tables;

namespace DemoFl.Marketplace.Members;

/// <summary>Words a file's findings for the share form, whose user has controls instead of a mapping file.</summary>
internal static class FormAdvice
{
    public const string MissingControl = "“Values that mean missing”";

    private const string Section = "Under “Map your columns”,";
    private const string FactorControl = "“Multiply by”";

    public static string Of(Finding finding)
    {
        if (finding.UnconvertedUnit is { } unit)
        {
            return $"Your column for '{finding.Field}' is in {unit}, which is not the schema's unit. {Section} set {FactorControl}.";
        }

        if (finding.Misfits is not [var first, ..])
        {
            return finding.Text;
        }

        var field = first.Field;
        string has = $"'{field.Name}' has {ColumnFindings.Cells([.. finding.Misfits])}";
        return first.Kind switch
        {
            MisfitKind.NoColumn => $"There is no column '{field.Name}'. {Section} choose its “Column in my file”.",
            MisfitKind.NoLevel or MisfitKind.CategoryOrMissing =>
                $"{has}, but its categories are {ColumnFindings.Levels(field)}. {Section} fill in its “Codes” or its {MissingControl}.",
            MisfitKind.TooSmall or MisfitKind.TooLarge => $"{has}, {ColumnFindings.Beyond(field, first.Kind)}. {OfBounds(finding)}",
            MisfitKind.NoNumber => $"{has}, but takes only numbers. {Section} fill in its {MissingControl}, or correct your file.",
            MisfitKind.Fraction => $"{has}, but takes only integers. {Section} check {FactorControl}, or correct your file.",
            _ => $"{has}. Write each date in your file as in 2026-12-31.",
        };
    }

    private static string OfBounds(Finding finding) =>
        finding.LikelyUnit switch
        {
            null => $"{Section} set {FactorControl} or fill in its {MissingControl}, or correct your file.",
            { Offset: 0 } unit => $"Is it in {unit.Name}? {Section} set {FactorControl} to {MissingCodes.Text(unit.Factor)}.",
            var unit => $"Is it in {unit.Name}? Then convert it in your file.",
        };
}
