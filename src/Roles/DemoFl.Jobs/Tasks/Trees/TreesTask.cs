using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Rounds;
using DemoFl.Storage;
using DemoFl.Trees;

namespace DemoFl.Jobs;

/// <summary>Gradient-boosted trees.</summary>
internal sealed class TreesTask : JobTask
{
    /// <summary>Limit on consecutive aborts; low because every party is required and refusals are permanent.</summary>
    private const int Attempts = 5;

    public override string Name => TreeKeys.Model;

    public override bool EvaluatesBeforeRound => true;

    public override bool HasShortRounds => true;

    public override IReadOnlyList<KeyGroup> Groups => [TreeKeys.Group];

    public override IEnumerable<(string Name, Layout Value)> Layouts => [(TreeKeys.Coopetitive, Layout.Rotating)];

    public override IEnumerable<PartyHandler> Handlers =>
        [
            new(Name, TreeRun.Subject, dataset => new TreeParty(dataset.FilteredSource, dataset.MinRows, dataset.KeepsBook)),
            new(Name, TreeDeclarations.Private, dataset => new PrivateTreeParty(dataset.FilteredSource)),
            new(VerifiedTreeRun.Subject, TreeDeclarations.Verified, Joint),
            new(TreeDeclarations.Sealed, TreeDeclarations.Sealed, Joint),
        ];

    /// <exception cref="SettingsException">A round of this length is not allowed.</exception>
    public static int Bounded(long longest, TreeSettings settings) =>
        longest <= TreeRun.MostValues
            ? (int)longest
            : throw new SettingsException(
                $"max-depth is {settings.Depth}, and the last level of such trees may ask for {longest} sums, but a round allows at most {TreeRun.MostValues}. Lower max-depth or max-bin."
            );

    public override bool HasFixedWidth(JobValues values) => true;

    public override string? NeedOfProtocol(JobValues values) =>
        values.IsCoopetitive || values.Get(TreeKeys.IsSealed) ? "these trees are grown by a computation among the leaders" : null;

    public override string? ConsentFor(JobValues values)
    {
        if (values.Get(TreeKeys.IsSealed))
        {
            return TreeDeclarations.Sealed;
        }

        return values.IsCoopetitive ? VerifiedTreeRun.Subject : Name;
    }

    public override Job Create(JobValues values)
    {
        // A task with a filter is announced, so that owners see the filter before they join. So is one in a project, for its schema.
        var task = TaskOf(values);
        return Create(values, task) with { Table = task.Filter is null && !values.IsInProject() ? null : task };
    }

    public override IRunPlan Plan(JobValues values, string folder, int? olderCheckpoints)
    {
        // Its table must have the schema's columns; nothing of it is read yet.
        var job = Create(values);
        var task = TaskOf(values);
        Datasets.TableOf(values.Data, DatasetLimits.None).Open(task.Schema, task.Schema.Inputs).Dispose();
        return new TreesPlan(values, task, folder, job);
    }

    public override string Location(bool succeeded, string? checkpoint) =>
        checkpoint is not null && TreesFile.IsSealed(checkpoint)
            ? "Model: with each party, in models/ under --state or --keys"
            : base.Location(succeeded, checkpoint);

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

    public override BoostedTrees TreesIn(string folder) => TreesFile.Read(Path.Combine(folder, TreesFile.Json));

    private static TableTask TaskOf(JobValues values)
    {
        var schema = values.ReadSchema(values.Schema);
        return TableKeys.TaskOf(values, WeightsOf(values)?.RemoveFrom(schema) ?? schema);
    }

    private static RowWeights? WeightsOf(JobValues values) =>
        values.TextOf(TreeKeys.RowWeights) is { } column ? RowWeights.Of(values.ReadSchema(values.Schema), column) : null;

    private Job Create(JobValues values, TableTask task)
    {
        var settings = values.Trees with { Rounds = values.Rounds, LearningRate = values.LearningRate, Seed = values.Seed };
        settings = settings with { RowWeights = WeightsOf(values)?.Text };
        if (values.IsPrivate)
        {
            return PrivateTreesJob.Make(values, task, settings);
        }

        if (values.IsCoopetitive)
        {
            var joint = new VerifiedTreeRun(values.Rounds, values.Get(TreeKeys.IsSealed), values.PartyDeadline);
            int longest = Bounded(joint.LongestAnswer(task, settings), settings);
            var first = joint.Begin(task, settings);
            return JobFactory.Make(values, new StoredTreeRun(joint), first, longest, joint.RoundsOf(settings), Name, Attempts);
        }

        var run = new TreeRun(values.Rounds, values.PartyDeadline) { MinValidators = values.Delivery.HasLeaders ? values.KMin : 0 };
        var begin = TreeRun.Begin(task, settings);
        return JobFactory.Make(
            values,
            new StoredTreeRun(run),
            begin,
            Bounded(TreeRun.LongestAnswer(task, settings), settings),
            TreeRun.RoundsOf(settings),
            Name,
            Attempts
        );
    }

    private static VerifiedTreeParty Joint(PartyDataset dataset) => new(dataset.FilteredSource, dataset.MinRows, dataset.KeepsBook);
}
