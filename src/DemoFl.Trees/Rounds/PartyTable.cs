using System.Collections.Immutable;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>Snapshot of a party's dataset at the start of a run.</summary>
/// <param name="Values">The features of each row.</param>
/// <param name="Targets">Regression targets or class indices.</param>
/// <param name="Versions">Column fingerprints for the disclosure log; empty without one.</param>
internal sealed record PartyTable(FloatRows Values, float[] Targets, ImmutableSortedDictionary<string, ColumnVersion> Versions)
{
    /// <summary>Reads the dataset, skipping rows without a target. If it clamps, only a missing column is a mismatch.</summary>
    /// <exception cref="InvalidDataException">The data does not match the schema; the message lists every mismatch.</exception>
    public static PartyTable Read(
        OwnerTableSource source,
        TableSchema schema,
        ulong? salt,
        CancellationToken cancellation,
        bool clamps = false
    )
    {
        var inputs = new TreeInputs(schema);
        var (values, targets, row) = (new FloatRows(inputs.Features.Length), new List<float>(), new float[inputs.Features.Length]);
        int target = schema.Target!.Value;
        var fields = schema.Inputs.Add(target);
        var versions = salt is { } secret ? fields.ToDictionary(f => schema.Fields[f].Name, _ => new ColumnVersion(secret)) : [];
        using var rows = source.Open(schema, fields);
        rows.Clamps = clamps;
        if (!rows.HasTarget)
        {
            rows.Misfits.Add(MisfitKind.NoColumn, schema.Fields[target]);
        }

        for (long number = 0; rows.Read(); number++)
        {
            cancellation.ThrowIfCancellationRequested();
            if (number % source.Parts == source.Part && !double.IsNaN(rows[target]))
            {
                inputs.Write(rows, row);
                values.Add(row);
                targets.Add((float)rows[target]);
                foreach (int field in versions.Count > 0 ? fields : [])
                {
                    double value = rows[field];
                    versions[schema.Fields[field].Name]
                        .Add(values.Count, BitConverter.DoubleToUInt64Bits(double.IsNaN(value) ? double.NaN : value + 0.0));
                }
            }
        }

        if (clamps)
        {
            rows.RequireColumns(source.Path);
        }
        else
        {
            rows.Misfits.RequireNone(source.Path);
        }

        return new PartyTable(values, [.. targets], versions.ToImmutableSortedDictionary(StringComparer.Ordinal));
    }
}
