using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// A trained tabular model with its schema. New rows are preprocessed like the training rows, however their file names and formats the
/// columns. Thread-safe.
/// </summary>
public sealed class TableModel : ITableModel
{
    /// <summary>Rows per prediction batch.</summary>
    private const int BlockRows = 4_096;

    private readonly float[] _parameters;
    private readonly ColumnScale? _scale;

    private TableModel(TableTask task, Model model, float[] parameters)
    {
        Task = task;
        Model = model;
        _parameters = parameters;
        _scale = task.Scales is { } scales ? new ColumnScale(scales) : null;
    }

    /// <summary>The target and features that the model was trained on.</summary>
    internal TableTask Task { get; }

    TableTask ITableModel.Task => Task;

    /// <summary>The model.</summary>
    internal Model Model { get; }

    /// <summary>Opens a model's file.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The file is not a model, or has no schema.</exception>
    public static TableModel Open(string path)
    {
        var (layout, values, metadata) = Safetensors.Read(path);
        return Of(layout, values, metadata)
            ?? throw new InvalidDataException(
                $"{path} does not say which columns it was trained on: it is not a tabular model, or was saved without them. "
                    + "`demofl model predict --by-position` matches its columns by position."
            );
    }

    /// <summary>Builds the model from a file's contents; null if the metadata has no schema.</summary>
    /// <exception cref="InvalidDataException">The schema does not match the tensors.</exception>
    internal static TableModel? Of(ParameterLayout layout, float[] values, IReadOnlyDictionary<string, string> metadata)
    {
        if (!metadata.TryGetValue(TableTask.Fact, out string? text) || !metadata.TryGetValue("model", out string? spec))
        {
            return null;
        }

        var task = TableTask.Parse(text);
        var model = task.Build(spec);
        return model.Layout.SameAs(layout, out string difference)
            ? new TableModel(task, model, values)
            : throw new InvalidDataException($"The model's tensors are not those of its columns ({difference}); export it again.");
    }

    /// <inheritdoc cref="ITableModel.OpenRows(string)"/>
    public SchemaRows OpenRows(string spec) => ITableModel.OpenRows(spec, Task);

    /// <summary>Predicts every row in order. A number beyond a bound is used as it is.</summary>
    /// <exception cref="InvalidDataException">A cell is unusable, or a value is missing and the model has no imputation rule.</exception>
    public IEnumerable<TableAnswer> Answer(SchemaRows rows, CancellationToken cancellation = default) =>
        UnusableCells.Guard(rows, AnswerAll(rows, cancellation));

    private IEnumerable<TableAnswer> AnswerAll(SchemaRows rows, CancellationToken cancellation)
    {
        int width = Task.Inputs.All.Length;
        while (true)
        {
            var features = new FeatureRows(width);
            var known = new List<(int Line, string? Identifier, double Target)>();
            while (known.Count < BlockRows && rows.Read())
            {
                Task.Inputs.Write(rows, features.Add(known.Count));
                known.Add(
                    (rows.Line, Task.Schema.Identifier is { } identifier ? rows.TextOf(identifier) : null, rows[Task.Schema.Target!.Value])
                );
                RequireValues(rows);
            }

            if (known.Count == 0)
            {
                yield break;
            }

            float[] outputs = OutputsOf(features, known.Count, cancellation);
            for (int i = 0; i < known.Count; i++)
            {
                yield return new TableAnswer(
                    known[i].Line,
                    known[i].Identifier,
                    known[i].Target,
                    outputs.AsMemory(i * Model.Classes, Model.Classes)
                );
            }
        }
    }

    /// <summary>Predicts rows whose values are by schema field.</summary>
    internal IEnumerable<ReadOnlyMemory<float>> Predict(IEnumerable<double[]> rows, CancellationToken cancellation)
    {
        foreach (double[][] block in rows.Chunk(BlockRows))
        {
            var features = new FeatureRows(Task.Inputs.All.Length);
            for (int i = 0; i < block.Length; i++)
            {
                Task.Inputs.Write(block[i], features.Add(i));
            }

            float[] outputs = OutputsOf(features, block.Length, cancellation);
            for (int i = 0; i < block.Length; i++)
            {
                yield return outputs.AsMemory(i * Model.Classes, Model.Classes);
            }
        }
    }

    private float[] OutputsOf(FeatureRows features, int count, CancellationToken cancellation)
    {
        var names = new TableNames([.. Task.Inputs.All.Select(i => i.Name)], null, null);
        var block = new Dataset(features, new int[count], Model.Classes, names);
        return Evaluator.PredictOutputs(
            Model,
            _parameters,
            _scale?.Apply(block, asked: true) ?? block,
            cancellation,
            Environment.ProcessorCount
        );
    }

    private void RequireValues(SchemaRows rows)
    {
        if (Task.IsAgreed)
        {
            return;
        }

        int missing = Task.Schema.Inputs.FirstOrDefault(input => double.IsNaN(rows[input]), -1);
        if (missing >= 0)
        {
            throw new InvalidDataException(
                $"Line {rows.Line} has no value of '{Task.Schema.Fields[missing].Name}' that the model can use, and a model trained without a schema cannot impute it; fill it in, or remove the line."
            );
        }
    }
}
