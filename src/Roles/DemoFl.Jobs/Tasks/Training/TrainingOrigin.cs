using DemoFl.Coordinator.Definitions;
using DemoFl.Coordinator.Storage;
using DemoFl.Learning;

namespace DemoFl.Jobs;

/// <summary>Finds the <see cref="ModelOrigin"/> of a queued training job without noise.</summary>
internal static class TrainingOrigin
{
    public static ModelOrigin Of(JobValues values, V1.JobEntry job)
    {
        string? schema = CodeTable.IsIn(values) ? null : JobInput.Schema.CopyIn(job.Folder);
        string[] columns = schema is null ? [] : TableTask.Read(schema).ColumnNames;
        var startFile = job.Inputs.FirstOrDefault(input => input.Name == JobInput.Start.Name);
        string start = startFile?.Sha256 ?? $"{values.Model} {values.Seed} {string.Join(',', columns)}";
        string? path = JobInput.Start.CopyIn(job.Folder);
        bool isSolver = values is { IsExact: true, Fraction: 1 } && path is not null && HasOnlyBuffers(path);
        return new ModelOrigin(values.TextOf(QueueKeys.Dataset), start, values.IsLbfgs || isSolver, values.KMin);
    }

    /// <summary>Reads only the header, so that comparing jobs loads no model.</summary>
    private static bool HasOnlyBuffers(string model)
    {
        using var file = File.OpenRead(model);
        var (layout, metadata, _) = Safetensors.ReadHeader(file);
        return new ModelBuffers(layout, metadata).Names.Count == layout.Tensors.Count;
    }
}
