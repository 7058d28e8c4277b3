using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// A tabular learning task shared by all owners: schema, loss and class weights. It is announced to each node, signed with every round and
/// stored in the model file. Immutable.
/// </summary>
internal sealed class TableTask
{
    /// <summary>The task's key in a model file's metadata.</summary>
    public const string Fact = "table";

    /// <summary>The part of a <see cref="Text"/> which says that typed durations are converted to their field's unit.</summary>
    internal const string DurationsPart = "durations";

    private const string SchemaPart = "schema",
        LossPart = "loss",
        WeightsPart = "classWeights",
        ScalesPart = "scales",
        FilterPart = "where",
        AgreedPart = "agreed",
        DrawsPart = "heldOut";

    /// <summary>The last parts of a <see cref="Text"/>, in this order. The stored format leaves them out of the hash.</summary>
    private const string DrawsNote = $",\"{DrawsPart}\":\"persons\"",
        DurationsNote = $",\"{DurationsPart}\":\"unit\"";
    private const string NoTask = "The description of the tabular task is invalid; export the model again.";

    /// <param name="schema">The columns.</param>
    /// <param name="loss">The loss to minimise; null for the default of the target's type.</param>
    /// <param name="classWeights">The weight of each class; empty for equal weights.</param>
    /// <exception cref="InvalidDataException">
    /// The schema has no target or no features, or the loss or weights do not suit the target.
    /// </exception>
    public TableTask(TableSchema schema, LossKind? loss = null, ImmutableArray<float> classWeights = default)
        : this(schema, loss, classWeights, isAgreed: true, scales: null) { }

    private TableTask(
        TableSchema schema,
        LossKind? loss,
        ImmutableArray<float> classWeights,
        bool isAgreed,
        TableScales? scales,
        string? filter = null,
        bool drawsByPerson = false
    )
    {
        // A dataset without a schema has its durations in seconds, even if a column's name suggests another unit.
        schema = isAgreed ? schema : schema.WithDurationsInSeconds();
        Filter = filter is null ? null : new RowFilter(filter, schema);
        IsAgreed = isAgreed;
        Scales = scales;
        Schema = schema;
        Inputs = new TableInputs(schema);
        Target = schema.Target is { } target
            ? schema.Fields[target]
            : throw new InvalidDataException("The schema has no target; name the column to predict in \"target\".");
        var defaultLoss = Target.IsNumeric ? LossKind.Squared : LossKind.Softmax;
        Objective = new Objective(Target.IsNumeric ? 1 : Target.Levels.Length, loss ?? defaultLoss, classWeights);
        if (Objective.IsRegression != Target.IsNumeric)
        {
            throw new InvalidDataException(
                $"The loss is {loss}, which is for numbers, and the target '{Target.Name}' has classes; leave the loss out."
            );
        }

        if (!classWeights.IsDefaultOrEmpty && (Target.IsNumeric || classWeights.Length != Target.Levels.Length))
        {
            throw new InvalidDataException(
                $"There are {classWeights.Length} weights of classes, and the target '{Target.Name}' has {(Target.IsNumeric ? 0 : Target.Levels.Length)}: {string.Join(", ", Target.Levels)}."
            );
        }

        var text = new JsonObject
        {
            // The spelling of the schema is part of the hash that stored runs have.
            [SchemaPart] = JsonNode.Parse(filter is null ? schema.ToJson() : SchemaText.Guarded(schema)),
            [LossPart] = Objective.Loss.ToString(),
            [AgreedPart] = isAgreed,
        };
        if (!classWeights.IsDefaultOrEmpty)
        {
            text[WeightsPart] = new JsonArray([.. classWeights.Select(w => (JsonNode)w)]);
        }

        if (scales is not null)
        {
            text[ScalesPart] = new JsonObject { ["means"] = ArrayOf(scales.Means), ["factors"] = ArrayOf(scales.Factors) };
        }

        if (filter is not null)
        {
            text[FilterPart] = filter;
        }

        DrawsByPerson = drawsByPerson;
        string notes = (drawsByPerson ? DrawsNote : "") + (schema.ConvertsDurations ? DurationsNote : "");
        Text = text.ToJsonString()[..^1] + notes + "}";
        Hash = HashOf(Text);
    }

    /// <summary>
    /// Whether the owners share an explicit schema. Otherwise it is inferred from the job's own dataset, other datasets are matched by
    /// column and class names, and the model supports neither missing values nor categorical features.
    /// </summary>
    public bool IsAgreed { get; }

    /// <summary>Feature scaling applied before the model; null if the model scales internally or nothing is scaled.</summary>
    public TableScales? Scales { get; }

    /// <summary>The columns.</summary>
    public TableSchema Schema { get; }

    /// <summary>The model's input features.</summary>
    public TableInputs Inputs { get; }

    /// <summary>The target column.</summary>
    public SchemaField Target { get; }

    /// <summary>The model's outputs and loss.</summary>
    public Objective Objective { get; }

    /// <summary>The number of preprocessing rounds before training.</summary>
    public int PreparationRounds => new TableImputation(this).Length > 0 ? 2 : 1;

    /// <summary>The shape of a row's inputs.</summary>
    public InputShape Input => new(1, 1, Inputs.All.Length);

    /// <summary>The JSON form announced to nodes.</summary>
    public string Text { get; }

    /// <summary>The hash of <see cref="Text"/>, apart from its notes on draws and durations.</summary>
    public Hash256 Hash { get; }

    /// <summary>Whether training holds out a person's rows together. Minimum counts count persons either way.</summary>
    internal bool DrawsByPerson { get; }

    /// <summary>Selects the rows to train and evaluate on; null for all.</summary>
    internal RowFilter? Filter { get; }

    /// <summary>The names of the input columns and the target.</summary>
    internal string[] ColumnNames => [.. Schema.Inputs.Select(input => Schema.Fields[input].Name), Target.Name];

    internal string? FilterText => Filter?.Text;

    /// <summary>Whether any input has a <see cref="SchemaField.FixedScale"/>.</summary>
    internal bool HasFixedScales => Schema.Fields.Any(column => column.FixedScale is not null);

    /// <summary>Infers the task from the job's own dataset; null if its columns are unnamed or too many to announce.</summary>
    public static TableTask? Of(Dataset table)
    {
        if (
            table.Names is not { AreGiven: true, Label: { } label } names
            || names.Features.Append(label).Distinct(StringComparer.Ordinal).Count() <= names.Features.Count
        )
        {
            return null;
        }

        var classes = names.Classes ?? [.. Enumerable.Range(0, table.Classes).Select(c => $"{c}")];
        if (classes.Count > SchemaField.MaxLevels)
        {
            return null;
        }

        var fields = names
            .Features.Select(name => new SchemaField(name, FieldType.Number))
            .Append(new SchemaField(label, FieldType.Category) { Levels = [.. classes] });
        var task = new TableTask(new TableSchema([.. fields], label), loss: null, [], isAgreed: false, table.Scales);
        return task.Text.Length <= TableSchema.MaxBytes ? task : null;
    }

    /// <summary>Reads the task from a schema file.</summary>
    /// <exception cref="InvalidDataException">The file is missing or defines no learning task.</exception>
    public static TableTask Read(string path, LossKind? loss = null, ImmutableArray<float> classWeights = default) =>
        new(TableSchema.Read(path), loss, classWeights);

    /// <summary>Parses the format of <see cref="Text"/>.</summary>
    /// <exception cref="InvalidDataException">The text is not a valid task.</exception>
    public static TableTask Parse(string text)
    {
        try
        {
            if (JsonNode.Parse(text) is not JsonObject task || task[SchemaPart] is not { } schemaJson)
            {
                throw new InvalidDataException(NoTask);
            }

            string? lossName = task[LossPart]?.GetValue<string>();
            if (!Enum.TryParse(lossName, out LossKind loss) || !Enum.IsDefined(loss))
            {
                throw new InvalidDataException(NoTask);
            }

            var stored = TableSchema.Parse(Encoding.UTF8.GetBytes(schemaJson.ToJsonString()));
            var schema = StoredTask.SchemaAsTrained(stored, task);
            var weights = WeightsIn(task[WeightsPart]);
            bool isAgreed = task[AgreedPart]!.GetValue<bool>();
            var scales = ScalesIn(task[ScalesPart]);
            string? filter = task[FilterPart]?.GetValue<string>();
            return new TableTask(schema, loss, weights, isAgreed, scales, filter, drawsByPerson: task.ContainsKey(DrawsPart));
        }
        catch (Exception e)
            when (e is JsonException or InvalidOperationException or ArgumentException or NullReferenceException or FormatException)
        {
            throw new InvalidDataException(NoTask, e);
        }
    }

    /// <summary>Builds a model for this task.</summary>
    /// <param name="model">The model specification, as in rounds and checkpoints.</param>
    /// <exception cref="FormatException">The specification is invalid for this task.</exception>
    public Model Build(string model) => Models.Build(model, Input, Objective);

    /// <summary>The same task on the rows that meet a condition; on all rows for null.</summary>
    /// <exception cref="FormatException">The condition is malformed or does not fit the schema.</exception>
    internal TableTask Where(string? filter) =>
        new(Schema, Objective.Loss, Objective.ClassWeights, IsAgreed, Scales, filter, DrawsByPerson);

    internal TableTask DrawingByPerson() =>
        new(Schema, Objective.Loss, Objective.ClassWeights, IsAgreed, Scales, FilterText, drawsByPerson: true);

    /// <summary>The part of a <see cref="Text"/> that is hashed.</summary>
    internal static string HashedPartOf(string text) => WithoutLast(WithoutLast(text, DurationsNote), DrawsNote);

    /// <summary>The <see cref="Hash"/> of the task with this text.</summary>
    internal static Hash256 HashOf(string text) => Hash256.Of(Encoding.UTF8.GetBytes(HashedPartOf(text)));

    private static string WithoutLast(string text, string note) =>
        text.EndsWith(note + "}", StringComparison.Ordinal) ? text[..^(note.Length + 1)] + "}" : text;

    private static JsonArray ArrayOf(double[] numbers) => [.. numbers.Select(n => (JsonNode)n)];

    private static ImmutableArray<float> WeightsIn(JsonNode? weights) =>
        weights is null ? [] : [.. weights.AsArray().Select(w => w!.GetValue<float>())];

    private static TableScales? ScalesIn(JsonNode? scales) =>
        scales is null ? null : new TableScales(NumbersIn(scales["means"]!), NumbersIn(scales["factors"]!));

    private static double[] NumbersIn(JsonNode array) => [.. array.AsArray().Select(number => number!.GetValue<double>())];
}
