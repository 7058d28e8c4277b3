using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Preprocessing from the schema's public bounds, which reveals nothing about the rows. Numbers are scaled to [-1, 1], and missing values
/// are imputed with the midpoint.
/// </summary>
internal static class PublicBounds
{
    private const int MaxScaled = 100;

    /// <summary>Returns the reason why the schema is unsuitable, as a clause for a message, or null.</summary>
    public static string? Objection(TableTask task)
    {
        var fields = task.Schema.Fields;
        if (fields.FirstOrDefault(field => field is { KeptBy: not null, IsExcluded: false }) is { } kept)
        {
            return $"differential privacy does not cover kept columns, such as '{kept.Name}'; use a schema without them";
        }

        if (fields.FirstOrDefault(f => f.Type == FieldType.Date && f.Parts.Contains(DatePart.Day)) is { } date)
        {
            return $"the schema has the day of '{date.Name}' as a number, which has no bounds; leave \"day\" out of its parts";
        }

        var scaled = ScaledInputs(task).Select(input => fields[input.Item.Field]).Append(task.Target);
        var withoutBounds = scaled.Where(field => !field.HasLevels && !IsBounded(field));
        string[] unbounded = [.. withoutBounds.Select(field => $"'{field.Name}'").Distinct()];
        if (unbounded.Length > 0)
        {
            return $"the schema gives no bounds for {string.Join(", ", unbounded)}, and differential privacy does not cover exact means; "
                + "add \"constraints\": {\"minimum\": ..., \"maximum\": ...} with public values";
        }

        var features = ScaledInputs(task).Select(input => fields[input.Item.Field]).Where(IsBounded);
        if (features.FirstOrDefault(field => Rounding.ExceedsFloat(MidpointOf(field), HalfRangeOf(field))) is { } narrow)
        {
            return $"the bounds of '{narrow.Name}' lie too close together for float32, which rounds its values; "
                + "give it a \"center\" and a \"scale\" in the schema";
        }

        if (task.Schema.Inputs.Select(i => fields[i]).FirstOrDefault(f => f.Fill != FillIn.Usual) is { } filled)
        {
            return $"column '{filled.Name}' is imputed from the data, which differential privacy does not cover; "
                + "remove its \"fill\" from the schema";
        }

        return null;
    }

    /// <summary>Writes the preprocessing constants into a model's initial parameters.</summary>
    /// <param name="task">The learning task.</param>
    /// <param name="model">The model.</param>
    /// <param name="parameters">Its parameters, whose first layer is written.</param>
    public static void Apply(TableTask task, Model model, Span<float> parameters)
    {
        PreparationLayer.Split(parameters[..model.FixedLength], out var centers, out var scales, out var fills, out var target);
        foreach (var (feature, input) in InputsOf(task))
        {
            var field = task.Schema.Fields[input.Field];
            if (field.HasLevels)
            {
                fills[feature] = 0.5f;
            }
            else if (IsBounded(field))
            {
                fills[feature] = MidpointOf(field);
            }
            else
            {
                fills[feature] = 0;
            }

            if (input.IsScaled)
            {
                centers[feature] = MidpointOf(field);
                scales[feature] = 1 / HalfRangeOf(field);
            }
        }

        if (task.Objective.Loss is LossKind.Squared or LossKind.Absolute or LossKind.Huber)
        {
            target[0] = MidpointOf(task.Target);
            target[1] = HalfRangeOf(task.Target);
        }
    }

    /// <summary>Returns the rows as the preprocessing layer outputs them.</summary>
    public static Dataset Prepared(TableTask task, Dataset rows)
    {
        var model = task.Build(Models.Prepared("softmax"));
        float[] parameters = model.Initialise(seed: 0);
        Apply(task, model, parameters);
        PreparationLayer.Split(parameters.AsSpan(0, model.FixedLength), out var centers, out var scales, out var fills, out _);
        float[] features = new float[rows.Count * rows.Input.Length];
        int[] labels = new int[rows.Count];
        for (int row = 0; row < labels.Length; row++)
        {
            var from = rows.FeaturesOf(row);
            var to = features.AsSpan(row * rows.Input.Length, rows.Input.Length);
            labels[row] = rows.LabelOf(row);
            for (int column = 0; column < to.Length; column++)
            {
                bool isMissing = float.IsNaN(from[column]);
                float value = ((isMissing ? fills[column] : from[column]) - centers[column]) * scales[column];
                to[column] = isMissing && value == 0 ? float.NegativeZero : value + 0f; // Adding 0 turns a measured -0 into 0.
            }
        }

        return new Dataset(rows.Input, rows.Classes, features, labels);
    }

    /// <summary>Whether <see cref="Prepared"/> imputed a scaled number. It then writes the midpoint as -0, which computes like 0.</summary>
    internal static bool IsImputed(float prepared) => prepared == 0 && float.IsNegative(prepared);

    /// <summary>The indices of the features that are scaled by their bounds.</summary>
    internal static IEnumerable<int> ScaledFeatures(TableTask task) => ScaledInputs(task).Select(i => i.Index);

    /// <summary>Tells the table's owner, and nobody else, of columns that their public constants leave nearly constant or huge.</summary>
    internal static void WarnOfLooseBounds(string path, TableTask task, Dataset rows, bool checksSpan = true)
    {
        foreach (var (feature, input) in ScaledInputs(task))
        {
            var field = task.Schema.Fields[input.Field];
            Check(field, row => rows.FeaturesOf(row)[feature]);
        }

        foreach (var (feature, input) in task.Inputs.All.Index().Where(i => HasFixedScale(task, i.Item)))
        {
            if (Array.Exists(Values(row => rows.FeaturesOf(row)[feature]), value => Math.Abs(value) > MaxScaled))
            {
                TableRead.Warn(
                    path,
                    TrainingCodes.FixedScaleSmall.Of(
                        input.Name,
                        $"values of '{input.Name}' lie over {MaxScaled} times its \"scale\" from its \"center\", and this job does not "
                            + "standardise them, so they can ruin the model. Raise its \"scale\" in the schema."
                    )
                );
            }
        }

        if (task.Objective.Loss is LossKind.Squared or LossKind.Absolute or LossKind.Huber)
        {
            Check(task.Target, rows.TargetOf);
        }

        float[] Values(Func<int, float> valueOf) =>
            [
                .. Enumerable
                    .Range(0, rows.Count)
                    .Where(row => rows.FeaturesOf(row)[0] != Dataset.Blank)
                    .Select(valueOf)
                    .Where(float.IsFinite),
            ];

        void Check(SchemaField field, Func<int, float> valueOf)
        {
            // The middle 90 % of the distinct values, because a heavy tail fills its bounds with a few.
            float[] values = [.. Values(valueOf).Distinct().Order()];
            int tail = values.Length / 20;
            if (checksSpan && values.Length > 1 && 100 * (values[^(tail + 1)] - values[tail]) < field.Maximum - field.Minimum)
            {
                TableRead.Warn(
                    path,
                    TrainingCodes.ScalingBoundsLoose.Of(
                        field.Name,
                        $"most values of '{field.Name}' span under 1 % of its bounds, by which this job scales them, so the model "
                            + "can hardly learn from them. Narrow its minimum and maximum in the schema, or use its logarithm."
                    )
                );
            }
        }
    }

    /// <summary>The inputs that need constants from their bounds. A fixed scale is public too, and closer.</summary>
    private static IEnumerable<(int Index, ModelInput Item)> InputsOf(TableTask task) =>
        task.Inputs.All.Index().Where(i => i.Item.IsMeasured && !HasFixedScale(task, i.Item));

    private static IEnumerable<(int Index, ModelInput Item)> ScaledInputs(TableTask task) => InputsOf(task).Where(i => i.Item.IsScaled);

    private static bool HasFixedScale(TableTask task, ModelInput input) => task.Schema.Fields[input.Field].FixedScale is not null;

    private static bool IsBounded(SchemaField field) => field.Minimum < field.Maximum;

    private static float MidpointOf(SchemaField field) => (float)((field.Minimum!.Value + field.Maximum!.Value) / 2);

    private static float HalfRangeOf(SchemaField field) => (float)((field.Maximum!.Value - field.Minimum!.Value) / 2);
}
