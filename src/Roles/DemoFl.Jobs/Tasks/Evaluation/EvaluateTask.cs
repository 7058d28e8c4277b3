using System.Text.Json.Nodes;
using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Evaluations;
using DemoFl.Analytics.Studies;
using DemoFl.Coordinator.Definitions;
using DemoFl.Coordinator.Storage;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Relay;
using DemoFl.Reporting;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Jobs;

/// <summary>The validation of finished models by the owners' own trainers, without training.</summary>
internal sealed class EvaluateTask : QueryTask
{
    public static readonly JobSetting<NamedFile[]> Models = new(
        JobInput.Models[0].Key,
        QueryKey.None,
        $"none, or up to {JobInput.Models.Count} safetensors files, each as FILE or NAME=FILE, separated by commas or as a list",
        "the models that the owners' trainers evaluate",
        ModelsForm,
        ParseModels
    )
    {
        IsInIdentity = false,
        Separator = ',',
    };

    public static readonly JobSetting<bool> Curves = QueryKey.Flag(
        EvaluationDeclarations.Curves,
        "also pool a classifier's ROC curve and AUC, calibration and confusion matrix, to which every owner must consent"
    );

    public override string Name => EvaluationDeclarations.Evaluate;

    public override string Guide => "guides/evaluation.md";

    public override IReadOnlyList<JobSetting> Settings { get; } = [Models, Curves];

    public override IReadOnlyList<string> RequiredKeys => [Models.Key];

    public override IReadOnlyList<string> SharedKeys =>
        [EvaluationKeys.Metrics.Key, LocalTrainingKeys.Batch.Key, ConfigKey.Key, TreeKeys.MinRows.Key, SiteKeys.BySite.Key];

    public override IReadOnlyList<string> KeysInState => [Models.Key, TreeKeys.MinRows.Key];

    public override bool NeedsTables => false;

    /// <summary>It can take as long as a round of training, and would restart a script that is training.</summary>
    public override bool RunsBetweenRounds => false;

    public override IEnumerable<PartyHandler> Handlers =>
        EvaluationDeclarations.All.Select(declared => new PartyHandler(declared.Task, declared.Subject, dataset => new EvaluatingParty(
            dataset.Owner,
            dataset.TrainerLog(),
            dataset.MinRows
        )));

    public override bool NeedsTrainers(JobValues values) => true;

    public override DatasetRefusal? RefusalOf(PartyDataset dataset)
    {
        if (dataset.HasTrainer)
        {
            return null;
        }

        return new DatasetRefusal(
            "it has no trainer for the model; for a model of a table, use the task validate",
            "the job evaluates your own model, which needs a trainer; start the node with --trainer"
        );
    }

    public override IEnumerable<(string Key, string Text)> SettingsIn(string announcedPlan)
    {
        if (EvaluationRequest.Find(announcedPlan) is { } request)
        {
            yield return (Models.Key, string.Join(", ", request.Models.AsEnumerable()));
        }
    }

    public override ModelOrigin OriginOf(JobValues values, V1.JobEntry job)
    {
        var models = job.Inputs.IntersectBy(JobInput.Models.Select(input => input.Name), file => file.Name);
        string[] hashes = [.. models.Select(file => file.Sha256)];
        int kMin = job.GivenKeys.Contains(AggregationKeys.KMin.Key) ? values.KMin : Study.DefaultMinSites;
        return new ModelOrigin(values.TextOf(QueueKeys.Dataset), hashes[0], IsExactFit: false, kMin) { Evaluated = hashes };
    }

    public override string? ConsentFor(JobValues values) => values.Get(Curves) ? EvaluationDeclarations.Curves : Name;

    public override string? LevelObjection(JobValues values)
    {
        if (values.IsPrivate || values.NamedLevel() == ProtectionLevel.Dp)
        {
            return "task evaluate has no level dp and takes no epsilon. Leave them out.";
        }

        return values.NamedLevel() is not null && !values.Get(Curves)
            ? "level is set, which in task evaluate covers only the curves. Set curves to true, or leave level out."
            : null;
    }

    public override string? KeyObjection(JobValues values) =>
        values.FirstChanged(ModelKeys.Start.Key, ValidateTask.Fitted.Key) is { } key
            ? $"{key} is set, but task evaluate takes its files from the key models. Name the file there."
            : base.KeyObjection(values);

    public override string? Objection(JobValues values)
    {
        if (values.Get(Models).CountBy(model => model.Name).FirstOrDefault(name => name.Value > 1).Key is { } twice)
        {
            return $"models has two named '{TextTable.Printable(twice)}'. Name each, as in first=FILE,second=FILE.";
        }

        return values.Metrics.FirstOrDefault(name => name == "n" || (name == RocArea.Name && values.Get(Curves))) is { } taken
            ? $"metrics has {taken}, which is the name of a pooled measure. Leave it out, or rename it in the trainers."
            : null;
    }

    public override Job Create(JobValues values)
    {
        var named = values.Get(Models);
        var files = Array.ConvertAll(named, model => EvaluatedFile.Read(model.Path));
        var models = named.Zip(files, (model, file) => new EvaluatedModel(model.Name, $"{file.Content.Hash}", file.Content.Length));
        int minRows = values.Get(TreeKeys.MinRows);
        var request = new EvaluationRequest([.. models], [.. values.Metrics], values.Get(Curves), minRows, values.Batch, values.Config)
        {
            Classes = Array.TrueForAll(files, file => file.Classes.SequenceEqual(files[0].Classes)) ? files[0].Classes : [],
        };
        var begin = new EvaluationState(EvaluationState.Current, request)
        {
            BySite = values.Get(SiteKeys.BySite) ? SiteRelease.Asked : null,
            HasRemarks = true,
        };
        var run = new EvaluationRun(DeclarationOf(values).Subject, StudyTask.NamedKMin(values));
        int longest = SiteKeys.LongestAnswer(values, PooledEvaluation.LongestAnswer(request));
        var job = JobFactory.Make(values, run, begin.ToState(), longest, EvaluationRun.RoundsOf(request), Name, Attempts);
        return job with { Description = job.Description with { Plan = request.ToJson(), Files = [.. files.Select(file => file.Content)] } };
    }

    public override TaskResult Result(string checkpoint)
    {
        var state = EvaluationState.In(File.ReadAllBytes(checkpoint));
        var result = EvaluationReport.Of(state);
        return result with { Diagnostics = [.. result.Diagnostics, .. MetricNames.NotesOnAreas(state.Request.Metrics)] };
    }

    private static JsonObject ModelsForm() => new() { ["type"] = new JsonArray("array", "string"), ["minLength"] = 1 };

    private static (NamedFile[] Value, string Canonical)? ParseModels(string text)
    {
        var files = text == QueryKey.None ? [] : NamedFile.ListIn(text);
        bool isValid = files.Length <= JobInput.Models.Count && Array.TrueForAll(files, file => file is { Name: not "", Path: not "" });
        return isValid ? (Array.ConvertAll(files, file => file with { Path = HomePath.Locate(file.Path) }), text) : null;
    }
}
