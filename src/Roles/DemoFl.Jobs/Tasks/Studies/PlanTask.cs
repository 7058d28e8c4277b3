using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Projects;
using DemoFl.Analytics.Studies;
using DemoFl.Relay;
using DemoFl.Reporting;

namespace DemoFl.Jobs;

/// <summary>A study plan: named questions of any <see cref="StudyTask"/>, which each owner approves once.</summary>
internal sealed class PlanTask : QueryTask
{
    public override string Name => StudyPlan.Name;

    public override string Guide => "guides/plans.md";

    public override IReadOnlyList<JobSetting> Settings { get; } = [QuestionsKey.Setting];

    public override IReadOnlyList<string> SharedKeys =>
        [.. base.SharedKeys, .. CohortKeys.Settings.Select(setting => setting.Key), StudyKeys.IndependentRows.Key, SiteKeys.BySite.Key];

    public override IReadOnlyList<string> KeysInState => [.. base.KeysInState, ValidateTask.Fitted.Key];

    public override IReadOnlyList<string> RequiredKeys => [.. base.RequiredKeys, QuestionsKey.Key];

    public override IEnumerable<PartyHandler> Handlers => [new(Name, Name, PartyOf)];

    public override bool CanSettle => true;

    public override bool AddressesSites => true;

    private static IEnumerable<StudyTask> QuestionTasks => TaskRegistry.All.OfType<StudyTask>();

    public override string[] SitesOf(JobValues values)
    {
        string[] common = base.SitesOf(values);
        if (common is [])
        {
            return [];
        }

        var ofQuestions = SiteLists(values).SelectMany(sites => sites);
        return [.. common.Union(ofQuestions)];
    }

    public override bool HasOwnApproval(PartyDataset dataset) => dataset.Plan is not null;

    public override int FewestParties(JobValues values) =>
        SiteLists(values).Select(sites => sites.Length).Where(count => count > 0).Append(values.Parties).Min();

    public override string? LevelObjection(JobValues values) =>
        values.NamedLevel() is not null || values.IsPrivate
            ? "task study takes no level and no epsilon: owners approve a plan, and its answers are exact. Leave them out."
            : null;

    public override string? Objection(JobValues values)
    {
        try
        {
            var questions = QuestionsOf(values);
            string[] sites = SitesOf(values);
            if (sites is [])
            {
                return questions.Where(q => q.Sites is not []).Select(q => LacksSites(q.Name)).FirstOrDefault();
            }

            if (sites.Length != values.Parties)
            {
                return $"parties is {values.Parties}, and the plan has {sites.Length} sites. Leave parties out.";
            }

            return questions
                .Where(q => q.Sites.Length < values.KMin)
                .Select(q => $"question '{q.Name}' has {q.Sites.Length} sites, and k-min is {values.KMin}. Name more sites.")
                .FirstOrDefault();
        }
        catch (SettingsException e)
        {
            return string.Join(' ', e.Errors);
        }

        static string LacksSites(string name) =>
            $"question '{name}' sets sites, and the plan does not. Set sites; with `demofl run`, give each as --party NAME=FILE.";
    }

    public override StudyPlan PlanOf(JobValues values)
    {
        values = SubmittedExpressions.Apply(values);
        return PlanOf(values, Array.ConvertAll(QuestionsOf(values), question => Naming(question.Name, question.ToPlanned)));
    }

    /// <summary>The plan of a job with these questions. In a project, each is limited to the cohort.</summary>
    public static StudyPlan PlanOf(JobValues values, PlannedQuestion[] questions)
    {
        var project = ProjectKeys.TermsOf(values);
        var schema = values.ReadSchema(values.Schema);
        string purpose = values.TextOf(QueueKeys.Purpose) ?? "";
        ColumnNotes[] notes = [.. schema.Fields.Select(ColumnNotes.Of)];
        int minRows = values.Get(TreeKeys.MinRows);
        string[] sites = [.. values.Task.SitesOf(values).Order(StringComparer.Ordinal)];
        return new StudyPlan(purpose, schema.ToJson(), notes, minRows, values.KMin, sites, Array.ConvertAll(questions, InCohort))
        {
            NamedKMin = StudyTask.NamedKMin(values),
            Project = project?.Request.Id,
            MaySettle = values.SettleAfter() is not null,
        };

        PlannedQuestion InCohort(PlannedQuestion question)
        {
            var keys = SurvivalTask.WithDefaultCurves(question.Keys, values);
            return question with { Keys = keys with { Where = ProjectRows.Within(project?.Where, keys.Where) } };
        }
    }

    public override IEnumerable<(string? Name, JobValues Values)> QuestionsIn(JobValues values) =>
        QuestionsOf(values).Select(question => ((string?)question.Name, question.Values));

    public override IEnumerable<Diagnostic> Diagnostics(JobValues values)
    {
        if (SubmittedExpressions.Apply(values).TextOf(CohortKeys.Where) is not { } common)
        {
            return [];
        }

        var plan = PlanOf(values);
        return
        [
            .. from planned in plan.Questions
            from note in Naming(planned.Name, () => ReplacedFilter.NotesOn(plan, planned, common))
            select note.Within(planned.Name),
        ];
    }

    public override Job Create(JobValues values) => JobOf(values, PlanOf(values));

    /// <summary>The job that answers a plan.</summary>
    public static Job JobOf(JobValues values, StudyPlan plan)
    {
        int longest = AnswerHeader.LengthOf(plan) + plan.Questions.Max(question => Naming(question.Name, () => CheckedWordsOf(question)));
        var run = new PlanRun { IsBySite = values.Get(SiteKeys.BySite), Where = values.TextOf(CohortKeys.Where) };
        if (run.IsBySite && !Array.Exists(plan.Questions, planned => PlanSheets.Covers(plan, planned)))
        {
            throw new SettingsException("by-site is set, but the plan asks all sites for no Table 1, model or validation. Leave it out.");
        }

        longest = SiteKeys.LongestAnswer(values, Math.Max(longest, AnswerHeader.RollCallOf(plan)));
        var flaws = PlanCheck.FlawsOf(plan);
        string reasons = string.Join(" ", flaws.WarningTexts());
        int rounds = 1 + (plan.Questions.Length * StudyRun.Rounds);
        if (plan.Text.Length > StudyPlan.MaxLength)
        {
            throw new SettingsException("The plan and its schema are larger than 1 MiB. Remove unused columns from the schema.");
        }

        var job = JobFactory.Make(values, run, PlanState.Of(plan).ToState(), longest, rounds, values.Task.Name, Attempts);
        return job with
        {
            Description = new()
            {
                Plan = plan.Text,
                Diagnostics = flaws,
                Objection = flaws.Length == plan.Questions.Length ? $"No owner was asked. {reasons}" : null,
            },
        };

        int CheckedWordsOf(PlannedQuestion question)
        {
            StudyTask.Check(values, plan.QuestionOf(question), plan.Notes);
            return plan.MaxWordsOf(question);
        }
    }

    public override TaskResult Result(string checkpoint) => PlanReport.Of(PlanState.In(File.ReadAllBytes(checkpoint)));

    private static PlanParty PartyOf(PartyDataset dataset) =>
        new(dataset.Plan, dataset.LoggedSource, dataset.MinRows) { Runner = FittedFile.Run, Owner = dataset.Owner };

    /// <summary>Each question's sites, before the questions have been validated.</summary>
    private static IEnumerable<string[]> SiteLists(JobValues plan) =>
        QuestionsKey.In(plan).Select(question => SiteListOf(plan, question.Keys));

    private static string[] SiteListOf(JobValues plan, Dictionary<string, string> keys)
    {
        if (!keys.TryGetValue(QueueKeys.Sites, out string? own))
        {
            return QueueKeys.SitesIn(plan.TextOf(QueueKeys.Sites));
        }

        return QueueKeys.SitesIn(string.Join(',', JobFile.ListIn(own) ?? [own]));
    }

    /// <exception cref="SettingsException">A question's keys are invalid.</exception>
    private static Question[] QuestionsOf(JobValues plan)
    {
        List<Question> questions = [];
        foreach (var (name, keys) in QuestionsKey.In(plan))
        {
            questions.Add(Naming(name, () => Read(plan, name, keys)));
        }

        return [.. questions];
    }

    /// <summary>Reads a question as a job of its own, with the plan's values for the keys that it does not set.</summary>
    private static Question Read(JobValues plan, string name, Dictionary<string, string> keys)
    {
        var task = QuestionTasks.FirstOrDefault(task => task.Name == keys.GetValueOrDefault(TaskRegistry.Key))
            ?? throw new SettingsException($"set task to one of {string.Join(", ", QuestionTasks.Select(task => task.Name))}.");
        var known = new KnownKeys([TaskRegistry.Key, QueueKeys.Sites, .. task.Keys.Union(task.SharedKeys).Except(task.KeysInState)]);
        if (keys.ContainsKey(ValidateTask.Fitted.Key))
        {
            throw new SettingsException("set fitted beside questions. It is the model of each validation without a score or formula.");
        }

        if (keys.ContainsKey(SiteKeys.BySite.Key))
        {
            throw new SettingsException("set by-site beside questions. Owners consent to it for the whole plan.");
        }

        if (keys.Keys.FirstOrDefault(key => !known.Has(key)) is { } unknown)
        {
            throw new SettingsException([known.Unknown(new SettingPlace(name), unknown)]);
        }

        if (plan.TextOf(CohortKeys.Derive) is { } common && keys.TryGetValue(CohortKeys.Derive, out string? own))
        {
            keys[CohortKeys.Derive] = string.Join(';', [common, .. JobFile.ListIn(own) ?? [own]]);
        }

        var shared = plan.Task.SharedKeys.Append(QueueKeys.Sites).Where(plan.Texts.ContainsKey);
        var inheritedKeys = shared.Where(key => key != ValidateTask.Fitted.Key && key != SiteKeys.BySite.Key);
        var inherited = inheritedKeys.Select(key => $"{key}={plan.Texts[key]}");

        // Only the plan's own key names a file, because that is the one which a client uploads.
        if (task is ValidateTask && !keys.ContainsKey("formula") && !keys.ContainsKey("score"))
        {
            inherited = inherited.Append($"{ValidateTask.Fitted.Key}={plan.Get(ValidateTask.Fitted)}");
        }

        // A question runs with the plan's leaders, so their number must not limit its sites here.
        var values = JobFile.Read(
            null,
            [.. inherited, $"schema={plan.Schema}", "leaders=1", .. keys.Select(key => $"{key.Key}={key.Value}")]
        );
        return new Question(name, task, values, QueueKeys.SitesIn(values.TextOf(QueueKeys.Sites)));
    }

    /// <summary>Puts a question's name before the errors in reading it.</summary>
    public static T Naming<T>(string question, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (FormatException e)
        {
            var complaints = (e as SettingsException)?.Errors.Select(error => error.Complaint) ?? [e.Message];
            throw new SettingsException(
                [.. complaints.Select(complaint => new SettingError(null, $"question '{question}': {complaint}"))],
                e
            );
        }
    }

    private sealed record Question(string Name, StudyTask Task, JobValues Values, string[] Sites)
    {
        public PlannedQuestion ToPlanned() => PlannedQuestion.Of(Name, Sites, Task.QuestionOf(Values));
    }
}
