namespace DemoFl.Tables;

/// <summary>
/// Detects out-of-range values that would fit in another unit. Magnitude is weak evidence, so this asks instead of proposing.
/// </summary>
/// <param name="Name">The other unit.</param>
/// <param name="Factor">The factor that converts it to the field's unit.</param>
/// <param name="Offset">The number to add after the factor.</param>
internal sealed record UnitQuestion(string Name, double Factor, double Offset)
{
    private const double Most = 0.5,
        NearlyAll = 0.95;

    /// <summary>The question for the owner; null if no unit explains the values.</summary>
    /// <param name="field">The field with its unit and bounds.</param>
    /// <param name="numbers">The column's values under the current mapping.</param>
    public static UnitQuestion? Of(SchemaField field, IReadOnlyList<double> numbers)
    {
        if (numbers.Count == 0 || numbers.Count(n => !Fits(field, n)) < Most * numbers.Count)
        {
            return null;
        }

        foreach (var (name, conversion) in Candidates(field))
        {
            if (numbers.Count(n => Fits(field, (n * conversion.Factor) + conversion.Offset)) >= NearlyAll * numbers.Count)
            {
                return new UnitQuestion(name, conversion.Factor, conversion.Offset);
            }
        }

        return null;
    }

    public override string ToString()
    {
        string offset = Offset == 0 ? "" : $", \"offset\": {MissingCodes.Text(Offset)}";
        return $"Is it in {Name}? Then say so in MAPPING: \"factor\": {MissingCodes.Text(Factor)}{offset}.";
    }

    private static bool Fits(SchemaField field, double value) => !(value < field.Minimum) && !(value > field.Maximum);

    private static IEnumerable<(string Name, (double Factor, double Offset) Conversion)> Candidates(SchemaField field)
    {
        if (Unit.Find(ColumnProposals.UnitOf(field)) is { } unit)
        {
            foreach (var (name, other) in unit.Relatives)
            {
                if (other.To(unit, field.Name) is { } conversion)
                {
                    yield return (name, conversion);
                }
            }
        }

        if (Substance.MassOf(field.Name) is { } mass)
        {
            yield return ("mmol/l", (mass, 0));
            yield return ("mg/dl", (ShortNumber.Of(1 / mass), 0));
        }
    }
}
