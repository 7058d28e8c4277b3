using DemoFl.Learning;
using DemoFl.Relay;
using DemoFl.Storage;
using DemoFl.Trees;

namespace DemoFl.Jobs;

/// <summary>Gradient-boosted trees.</summary>
internal sealed class TreesTask : JobTask
{
    public override string Name => TreesModel.Name;

    public override IReadOnlyList<JobSetting> Settings => TreesModel.Settings;

    public override IReadOnlyList<string> SharedKeys => [CohortKeys.Where];

    public override IEnumerable<PartyHandler> Handlers =>
        [
            new(Name, TreeRun.Subject, dataset => new TreeParty(dataset.FilteredSource, dataset.MinRows, dataset.KeepsBook)),
            new(Name, TreeDeclarations.Private, dataset => new PrivateTreeParty(dataset.FilteredSource)),
            new(JointTreeRun.Subject, JointTreeRun.Subject, Joint),
            new(JointTreeRun.Subject, TreeDeclarations.Verified, Joint),
            new(TreeDeclarations.Sealed, TreeDeclarations.Sealed, Joint),
        ];

    public override string? ConsentFor(JobValues values) =>
        values.IsSealed ? TreeDeclarations.Sealed
        : values.IsCoopetitive ? JointTreeRun.Subject
        : Name;

    public override Job Create(JobValues values) => TreesModel.Make(values);

    /// <summary>Writes both XGBoost formats. A checkpoint without readable trees is returned unchanged.</summary>
    public override string Export(string checkpoint, string folder)
    {
        if (!TreesFile.IsRun(checkpoint) || TreesFile.GrownIn(File.ReadAllBytes(checkpoint)) is not { Trees.Length: > 0 } model)
        {
            return checkpoint;
        }

        foreach (string name in (string[])[TreesFile.Json, TreesFile.Binary])
        {
            DurableFile.Write(Path.Combine(folder, name), stream => XgboostFile.Write(model, stream, XgboostFile.IsBinary(name)));
        }

        return Path.Combine(folder, TreesFile.Json);
    }

    private static JointTreeParty Joint(PartyDataset dataset) => new(dataset.FilteredSource, dataset.MinRows, dataset.KeepsBook);
}
