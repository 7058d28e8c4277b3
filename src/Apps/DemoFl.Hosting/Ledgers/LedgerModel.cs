using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using DemoFl.Coordinator.Storage;
using DemoFl.Learning;
using DemoFl.Ledger;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Ledgers;

/// <summary>A ledger's model as an ordinary checkpoint: the preprocessing used in training, then the weights of one block.</summary>
internal sealed class LedgerModel
{
    public const string FileName = "model.safetensors";

    private readonly string _spec;
    private readonly Model _model;
    private readonly float[] _fixed;

    /// <param name="terms">The ledger's terms.</param>
    /// <param name="task">The table's named columns, with a schema's bounds or the table's scales; null without names.</param>
    /// <param name="scaling">The tensors of a <see cref="ScalingLayer"/>, for a table without column names; otherwise null.</param>
    private LedgerModel(LedgerTerms terms, TableTask? task, float[]? scaling)
    {
        Task = task;
        if (task is { IsAgreed: true })
        {
            _spec = Models.Prepared(terms.ModelSpec);
        }
        else if (scaling is not null)
        {
            _spec = Models.Standardized(terms.ModelSpec);
        }
        else
        {
            _spec = terms.ModelSpec;
        }

        _model = task?.Build(_spec) ?? Models.Parse(_spec, new InputShape(1, 1, terms.Columns), terms.Classes);
        _fixed = scaling ?? _model.Initialise(seed: 0)[.._model.FixedLength];
        if (task is { IsAgreed: true })
        {
            PublicBounds.Apply(task, _model, _fixed);
        }
    }

    public TableTask? Task { get; }

    /// <summary>Hash of everything that affects predictions and is not in the blocks.</summary>
    public Hash256 Preprocessing
    {
        get
        {
            byte[] table = Encoding.UTF8.GetBytes(TableTask.HashedPartOf(Task?.Text ?? ""));
            return Hash256.Of([.. table, .. MemoryMarshal.AsBytes(_fixed.AsSpan())]);
        }
    }

    /// <param name="terms">The ledger's terms.</param>
    /// <param name="schema">The job's task; null without a schema.</param>
    /// <param name="examples">Training examples, which carry their columns and scales.</param>
    public static LedgerModel For(LedgerTerms terms, TableTask? schema, Dataset examples)
    {
        var task = schema ?? TableTask.Of(examples);
        if (task is not null || examples.Scales is not var (means, factors))
        {
            return new LedgerModel(terms, task, scaling: null);
        }

        var deviations = factors.Select(factor => factor > 0 ? (float)(1 / factor) : 0);
        var ones = means.Select(_ => 1f);
        float[] scaling = [.. means.Select(mean => (float)mean), .. deviations, .. ones];
        return new LedgerModel(terms, task, scaling);
    }

    /// <summary>Reads a model file; null if its architecture or schema is not the ledger's.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static (LedgerModel Model, long Block, float[] Values)? Read(string path, LedgerTerms terms)
    {
        var (layout, values, facts) = CheckpointFile.Read(path);
        string spec = facts.GetValueOrDefault("model", "");
        string? table = facts.GetValueOrDefault(TableTask.Fact);
        var task = table is null ? null : TableTask.Parse(table);
        bool hasScaling = task is null && Models.IsStandardized(spec);
        float[]? scaling = hasScaling ? [.. values.Take(3 * terms.Columns)] : null;
        var model = new LedgerModel(terms, task, scaling);
        if (spec != model._spec || !Shapes(layout).SequenceEqual(Shapes(model._model.Layout)))
        {
            return null;
        }

        bool hasSameSchema = terms.Table is null ? task is not { IsAgreed: true } : terms.Table == TableTask.HashOf(table ?? "");
        string? round = facts.GetValueOrDefault("round");
        if (!hasSameSchema || !long.TryParse(round, NumberStyles.None, CultureInfo.InvariantCulture, out long block))
        {
            return null;
        }

        return (model, block, values);

        static IEnumerable<(string Name, string Dimensions)> Shapes(ParameterLayout layout)
        {
            foreach (var tensor in layout.Tensors)
            {
                yield return (tensor.Name, string.Join(',', tensor.Dimensions));
            }
        }
    }

    public float[] ValuesAt(LedgerState state)
    {
        float[] preparation = [.. _fixed];
        if (Task is { IsAgreed: true })
        {
            PreparationLayer.Split(preparation.AsSpan(), out var centers, out var factors, out var fills, out _);
            foreach (var (column, centre, spread) in state.Scales.Columns)
            {
                centers[column] = (float)(centers[column] + (centre / factors[column]));
                factors[column] = (float)(factors[column] / spread);
                fills[column] = centers[column];
            }
        }

        return [.. preparation, .. state.Network.ToTensors()];
    }

    /// <summary>Turns rows that were loaded with <see cref="Task"/> into the inputs of a block's network.</summary>
    public Dataset Prepare(Dataset rows)
    {
        if (!Models.IsStandardized(_spec))
        {
            return Task is { IsAgreed: true } ? PublicBounds.Prepared(Task, rows) : rows;
        }

        ScalingLayer.Split(_fixed, out var means, out var deviations, out _);
        var factors = deviations.ToArray().Select(deviation => deviation > 0 ? 1.0 / deviation : 0);
        var scales = new TableScales([.. means.ToArray()], [.. factors]);
        return rows.Unscaled is { } raw ? new ColumnScale(scales).Apply(raw, asked: true) : rows;
    }

    /// <summary>Writes the checkpoint into a run folder and returns its path.</summary>
    public string Write(string folder, LedgerState state)
    {
        string path = Path.Combine(folder, FileName);
        float[] values = ValuesAt(state);
        var facts = new Dictionary<string, string> { ["model"] = _spec, ["round"] = state.Height.ToString(CultureInfo.InvariantCulture) };
        if (Task is not null)
        {
            facts[TableTask.Fact] = Task.Text;
        }

        CheckpointFile.Write(path, _model.Layout, () => values, facts);
        return path;
    }
}
