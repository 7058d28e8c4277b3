namespace DemoFl.Tables;

/// <summary>Proposes how to read a numeric field's cells that have a detection limit, or a unit other than the field's.</summary>
internal static class QuantityProposals
{
    /// <param name="field">The field.</param>
    /// <param name="misfits">Its schema violations.</param>
    /// <param name="hasOthers">Whether other cells were read, which a conversion factor would falsify.</param>
    /// <param name="draft">Receives the proposals.</param>
    public static void Add(SchemaField field, IEnumerable<Misfit> misfits, bool hasOthers, MappingDraft draft)
    {
        var mapping = draft.Mapping.Of(field.Name);
        var unread = misfits.Where(m => m.Kind == MisfitKind.NoNumber);
        QuantityText[] cells = [.. unread.Select(m => QuantityText.Read(m.Cell)).OfType<QuantityText>()];
        if ((field.Censored ?? mapping.Censored) is null && Array.Find(cells, c => c.Censoring != 0) is { } censored)
        {
            draft.Propose(
                field,
                $"'{(censored.Censoring < 0 ? '<' : '>')}{censored.Digits}' is {censored.Digits}",
                "a detection limit; the schema's \"censored\" may also say \"half\" or \"missing\"",
                m => m with { Censored = CensoredValues.Limit }
            );
        }

        string[] symbols = [.. cells.Where(c => !NumberCells.Accepts(field, mapping, c)).Select(c => c.Symbol)];
        if (mapping.Symbol is not null || symbols is not [var symbol, ..])
        {
            return;
        }

        if (!symbols.All(other => QuantityText.AreSame(other, symbol)))
        {
            return;
        }

        // Beside 12%, a plain 0.12 may be the same value.
        string? unit = ColumnProposals.UnitOf(field);
        bool isConverted = mapping.Converts && QuantityText.AreSame(symbol, UnitName.Of(mapping.Column ?? "").Unit);

        // Without a unit, other owners' durations are read as seconds.
        bool isTime = DurationCell.SecondsIn(symbol) is not null;
        if (isConverted || (unit is null && !isTime && !(hasOthers && symbol == "%")))
        {
            draft.Propose(field, $"'{symbol}' is dropped", "the only unit in the cells", m => m with { Symbol = symbol });
        }
        else if (!hasOthers && !mapping.Converts && ConversionOf(field, symbol, unit) is { } by)
        {
            draft.Propose(field, ColumnProposals.Formula(by), $"{symbol} to {unit}", m =>
                m with
                {
                    Symbol = symbol,
                    Factor = by.Factor,
                    Offset = by.Offset,
                }
            );
        }
    }

    private static (double Factor, double Offset)? ConversionOf(SchemaField field, string from, string? to) =>
        Unit.Find(to) is { } wanted ? Unit.Find(from)?.To(wanted, field.Name) : null;
}
