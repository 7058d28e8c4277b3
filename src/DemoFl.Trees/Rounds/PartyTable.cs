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
    /// <summary>Some of the rows before rounding; null unless the table was read from a file.</summary>
    public ValueSample? Sample { get; private init; }

    /// <summary>Reads the dataset, skipping rows that lack a target or fail the filter.</summary>
    /// <remarks>If it clamps, only a missing column is a mismatch.</remarks>
    /// <exception cref="NoAnswerException">The filter was not announced, or singles out fewer than minRows rows.</exception>
    /// <exception cref="InvalidDataException">The data does not match the schema; the message lists every mismatch.</exception>
    public static PartyTable Read(
        OwnerTableSource source,
        TableTask task,
        ulong? salt,
        CancellationToken cancellation,
        bool clamps = false,
        int minRows = 0
    )
    {
        if (!source.AdmitsFilter(task.FilterText))
        {
            throw new NoAnswerException("the round's filter differs from that of the job that this node joined");
        }

        var schema = task.Schema;
        var inputs = new TreeInputs(schema);
        var (values, targets, row) = (new FloatRows(inputs.Features.Length), new List<float>(), new double[inputs.Features.Length]);
        var sample = new ValueSample(source.Path, inputs);
        int target = schema.Target!.Value;
        var fields = schema.Inputs.Add(target);
        var versions = salt is { } secret ? fields.ToDictionary(f => schema.Fields[f].Name, _ => new ColumnVersion(secret)) : [];
        using var rows = source.Open(schema, fields);
        (rows.Clamps, rows.Filter) = (clamps, task.Filter);
        if (!rows.HasTarget)
        {
            rows.Misfits.Add(MisfitKind.NoColumn, schema.Fields[target]);
        }

        for (long number = 0; rows.Read(); number++)
        {
            cancellation.ThrowIfCancellationRequested();
            if (number % source.Parts == source.Part && !double.IsNaN(rows[target]))
            {
                inputs.WriteUnrounded(rows, row);
                sample.Offer(values.Count, row);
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

        if (task.Filter is not null && FilterCounts.Of(rows).Refusal(minRows, guardsDifferencing: salt is not null) is { } refusal)
        {
            throw new NoAnswerException(refusal);
        }

        sample.WarnOfRounding();
        return new PartyTable(values, [.. targets], versions.ToImmutableSortedDictionary(StringComparer.Ordinal)) { Sample = sample };
    }
}
