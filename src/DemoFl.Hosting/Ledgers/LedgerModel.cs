using System.Globalization;
using DemoFl.Coordinator.Storage;
using DemoFl.Learning;
using DemoFl.Ledger;

namespace DemoFl.Hosting.Ledgers;

/// <summary>Exports a ledger's model as an ordinary checkpoint.</summary>
internal static class LedgerModel
{
    private const string Name = "model.safetensors";

    /// <summary>Writes the checkpoint and returns its path.</summary>
    /// <param name="folder">The run folder.</param>
    /// <param name="state">The state after the last block.</param>
    /// <param name="task">The preprocessing used in training, which the model applies to new rows; null without a schema.</param>
    public static string Write(string folder, LedgerState state, TableTask? task)
    {
        string path = Path.Combine(folder, Name);
        string spec = task is null ? "softmax" : Models.Prepared("softmax");
        var facts = new Dictionary<string, string> { ["model"] = spec, ["round"] = state.Height.ToString(CultureInfo.InvariantCulture) };
        var model = task?.Build(spec) ?? Models.Parse(spec, new InputShape(1, 1, state.Terms.Columns), state.Terms.Classes);
        float[] parameters = model.Initialise(seed: 0);
        if (task is not null)
        {
            PublicBounds.Apply(task, model, parameters);
            facts[TableTask.Fact] = task.Text;
        }

        state.Model.ToSoftmax().CopyTo(parameters.AsSpan(model.FixedLength));
        CheckpointFile.Write(path, model.Layout, () => parameters, facts);
        return path;
    }
}
