namespace DemoFl.Tables;

/// <summary>Widens a numeric field until it accepts another owner's values. Doubtful values add a question.</summary>
internal static class NumberExtension
{
    private const double OtherUnitRatio = 10;

    /// <summary>A drafted minimum is already at most a third of the lowest value.</summary>
    private const double SmallerUnitRatio = 3;

    /// <param name="field">The field.</param>
    /// <param name="survey">The owner's file.</param>
    /// <param name="index">The field's index.</param>
    /// <param name="changes">Receives a line for each change.</param>
    public static SchemaField Of(SchemaField field, FileSurvey survey, int index, ICollection<string> changes)
    {
        var all = survey.SpreadOf(index);
        if (survey.Misfits.All.Any(m => m.Field.Name == field.Name && m.Kind == MisfitKind.Fraction))
        {
            field = field with { Type = FieldType.Number };
            changes.Add($"'{field.Name}' can also be a fraction");
        }

        double[] codes = [.. CodesAmong(all, field.IsBelow), .. CodesAmong(all, field.IsAbove)];
        if (UnitQuestion.Of(field, [.. survey.NumbersOf(index).Where(n => !codes.Contains(n))]) is not null)
        {
            // Wider bounds would add numbers of two units.
            return field;
        }

        var wider = DoubtfulValues.WithCodes(Widened(field, all.Without(codes)), codes);
        wider = ScaleQuestion.Revised(wider, all.Without(codes));
        wider = BoundAdvice.Revised(wider, all);
        if (wider.Minimum != field.Minimum || wider.ExcludesMinimum != field.ExcludesMinimum)
        {
            changes.Add(Change("less", field.Minimum, wider.Minimum));
        }

        if (wider.Maximum != field.Maximum || wider.ExcludesMaximum != field.ExcludesMaximum)
        {
            changes.Add(Change("more", field.Maximum, wider.Maximum));
        }

        return wider.Minimum == field.Minimum && wider.Maximum == field.Maximum ? wider : wider.AsDrafted();

        string Change(string side, double? from, double? to) =>
            $"'{field.Name}' can also be {side} than {MissingCodes.Text(from!.Value)}"
            + (to is { } bound ? $", to {MissingCodes.Text(bound)}" : "");
    }

    /// <summary>The common codes beyond one bound, if they are far from all other values or the only ones there.</summary>
    private static IEnumerable<double> CodesAmong(NumberSpread numbers, Func<double, bool> isBeyond)
    {
        double[] beyond = [.. numbers.Values.Where(isBeyond)];
        bool areAllCodes = beyond.All(value => value == 0 || MissingCodes.IsCode(value));
        return areAllCodes ? beyond : beyond.Intersect(MissingCodes.Among(numbers));
    }

    /// <summary>Widens the bounds that the numbers exceed, and asks about outliers.</summary>
    public static SchemaField Widened(SchemaField field, NumberSpread numbers)
    {
        if (numbers.Distinct == 0)
        {
            return field;
        }

        var name = UnitName.Of(field.Name);
        var (minimum, maximum) = Bounds.Of(numbers, name with { Unit = field.Unit ?? name.Unit });
        var wider = field;
        if (field.IsBelow(numbers.Lowest))
        {
            wider = Asked(wider with { Minimum = minimum, ExcludesMinimum = false }, field.IsBelow, "minimum", field.Minimum!.Value);
        }

        return field.IsAbove(numbers.Highest)
            ? Asked(wider with { Maximum = maximum, ExcludesMaximum = false }, field.IsAbove, "maximum", field.Maximum!.Value)
            : wider;

        // A few distant outliers may be errors.
        SchemaField Asked(SchemaField widened, Func<double, bool> isBeyond, string key, double bound)
        {
            double[] beyond = [.. numbers.Values.Where(isBeyond)];
            if (key == "maximum" && bound > 0 && numbers.Values.All(v => v == 0 || v > OtherUnitRatio * bound))
            {
                return widened.Asking(
                    $"All of one table's values lie far beyond {MissingCodes.Text(bound)}, and count as written. If they have another "
                        + $"unit, as durations in seconds do, state the \"unit\" and set \"{key}\" back to {MissingCodes.Text(bound)}."
                );
            }

            if (key == "minimum" && numbers.Lowest > 0 && SmallerUnitRatio * numbers.Highest < bound)
            {
                return widened.Asking(
                    $"All of one table's values lie far below {MissingCodes.Text(bound)}, and count as written. If they have another "
                        + $"unit, convert them in that table's mapping and set \"{key}\" back to {MissingCodes.Text(bound)}."
                );
            }

            var within = numbers.Without([.. numbers.Values.Where(v => field.IsBelow(v) || field.IsAbove(v))]);
            if (beyond.Length >= FieldDraft.LeastRows || within.Distinct == 0)
            {
                return widened;
            }

            double upperBound = field.Maximum ?? double.PositiveInfinity;
            bool areOutliers = beyond.All(value => within.IsFar(value) && !within.IsInTail(value, upperBound));
            if (!areOutliers)
            {
                return widened;
            }

            return widened.Asking(
                $"A few values lie far beyond {MissingCodes.Text(bound)}, and count as written. If they are errors, correct the table "
                    + $"and set \"{key}\" back to {MissingCodes.Text(bound)}."
            );
        }
    }
}
