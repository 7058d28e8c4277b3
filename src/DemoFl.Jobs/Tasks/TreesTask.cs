using DemoFl.Relay;
using DemoFl.Storage;
using DemoFl.Trees;

namespace DemoFl.Jobs;

/// <summary>Gradient-boosted trees.</summary>
internal sealed class TreesTask : JobTask
{
    public override string Name => TreesModel.Name;

    public override IReadOnlyList<JobSetting> Settings => TreesModel.Settings;

    public override IEnumerable<PartyHandler> Handlers =>
        [
            new(Name, TreeRun.Subject, dataset => new TreeParty(dataset.Source, dataset.MinRows, dataset.KeepsBook)),
            new(JointTreeRun.Subject, JointTreeRun.Subject, dataset => new JointTreeParty(dataset.Source, dataset.MinRows)),
        ];

    public override string? ConsentFor(JobValues values) => values.IsCoopetitive ? JointTreeRun.Subject : Name;

    public override Job Create(JobValues values) => TreesModel.Make(values);

    /// <summary>Writes both XGBoost formats. A checkpoint without trees is returned unchanged.</summary>
    public override string Export(string checkpoint, string folder)
    {
        if (!TreesFile.IsRun(checkpoint) || TreesFile.Read(checkpoint) is not { Trees.Length: > 0 } model)
        {
            return checkpoint;
        }

        foreach (string name in (string[])[TreesFile.Json, TreesFile.Binary])
        {
            DurableFile.Write(Path.Combine(folder, name), stream => XgboostFile.Write(model, stream, XgboostFile.IsBinary(name)));
        }

        return Path.Combine(folder, TreesFile.Json);
    }
}
