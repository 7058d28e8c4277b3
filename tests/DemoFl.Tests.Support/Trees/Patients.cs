using System.Globalization;
using DemoFl.Tables;

namespace DemoFl.Trees.Tests;

/// <summary>Synthetic patients with numeric and categorical features, missing values and learnable targets.</summary>
internal static class Patients
{
    private static readonly SchemaField[] Columns =
    [
        new("age", FieldType.Integer),
        new("dose", FieldType.Number),
        new("ward", FieldType.Category) { Levels = ["a", "b", "c", "d", "e"] },
        new("smokes", FieldType.YesNo) { Levels = ["no", "yes"] },
    ];

    public static TableTask Sick { get; } =
        new(new TableSchema([.. Columns, new SchemaField("sick", FieldType.YesNo) { Levels = ["no", "yes"] }], "sick"));

    public static TableTask Stage { get; } =
        new(new TableSchema([.. Columns, new SchemaField("stage", FieldType.Category) { Levels = ["I", "II", "III"] }], "stage"));

    public static TableTask Days { get; } = new(new TableSchema([.. Columns, new SchemaField("days", FieldType.Number)], "days"));

    public static TableTask Visits { get; } =
        new(new TableSchema([.. Columns, new SchemaField("visits", FieldType.Integer)], "visits"), LossKind.Poisson);

    /// <summary>The task with loose public bounds on every number.</summary>
    public static TableTask WithBounds(TableTask task) =>
        new(
            new TableSchema([.. task.Schema.Fields.Select(f => f.HasLevels ? f : f with { Minimum = 0, Maximum = 300 })], task.Target.Name)
        );

    /// <summary>Lines of a table without its header.</summary>
    public static string[] Lines(TableTask task, int count, int seed = 1)
    {
        var random = new Random(seed);
        return
        [
            .. Enumerable
                .Range(0, count)
                .Select(_ =>
                {
                    double age = 20 + random.Next(60),
                        dose = Math.Round(random.NextDouble() * 30, 2),
                        ward = random.Next(5),
                        smokes = random.Next(2);
                    double risk =
                        ((age - 50) / 10)
                        + (dose > 12 ? 1.5 : -1)
                        + (ward == 2 ? 2 : 0)
                        + (smokes * (dose > 20 ? 2 : 0))
                        + random.NextDouble()
                        - 0.5;
                    double target = task.Target.Name switch
                    {
                        "sick" => risk > 0.5 ? 1 : 0,
                        "stage" => risk switch
                        {
                            > 1.5 => 2,
                            > -1 => 1,
                            _ => 0,
                        },
                        "days" => Math.Round(100 + (20 * risk), 1),
                        _ => Math.Max(0, Math.Round(2 + risk)),
                    };
                    return LineOf(
                        task.Schema,
                        random.Next(15) == 0 ? double.NaN : age,
                        random.Next(15) == 0 ? double.NaN : dose,
                        random.Next(20) == 0 ? double.NaN : ward,
                        smokes,
                        target
                    );
                }),
        ];
    }

    /// <summary>Formats a CSV line. NaN becomes an empty cell, and a category index its name.</summary>
    private static string LineOf(TableSchema schema, params double[] values) => string.Join(',', values.Zip(schema.Fields, CellOf));

    private static string CellOf(double value, SchemaField field)
    {
        if (double.IsNaN(value))
        {
            return "";
        }

        if (field.HasLevels)
        {
            return field.Levels[(int)value];
        }

        return value.ToString("R", CultureInfo.InvariantCulture);
    }
}
