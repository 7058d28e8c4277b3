using System.Text.Json.Nodes;
using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Plans;

/// <summary>Joins the results of a plan's questions in one.</summary>
internal static class PlanReport
{
    /// <exception cref="InvalidDataException">The state is not that of a finished plan.</exception>
    public static TaskResult Of(PlanState state)
    {
        var bySite = PlanSheets.Of(state);
        var parts = state.Plan.Questions.Zip(state.Finished, (planned, finished) => PartOf(state, planned, finished, bySite)).ToArray();
        string title = state.Plan.Purpose is "" ? "Study report" : state.Plan.Purpose;
        string summary = $"{parts.Count(part => part.Failure is null)} of {PlanWords.Count(parts.Length, "question")} answered";
        string[] failed = [.. parts.Where(part => part.Failure is not null).Select(part => part.Planned.Name)];
        summary += failed is [] ? "." : $"; failed: {string.Join(", ", failed)}.";
        var answered = Array.FindAll(parts, part => part.Findings is not null);
        var forests = SubgroupForest.Of(answered.Select(part => (part.Label, part.Findings!)));
        (string, TaskResult)[] sections =
        [
            .. parts.Select(part => (part.Planned.Name, part.Headed)),
            .. forests.Select((forest, i) => ($"subgroups-{i + 1}", forest)),
        ];
        return new TaskResult(title, [.. parts.SelectMany(part => part.Result.Tables.Select(part.Qualified))])
        {
            Shown = [.. parts.SelectMany(part => part.Result.ShownTables.Select(part.Qualified))],
            Parts = sections,
            Methods = StudyMethods.Join([.. answered.Select(part => (part.Label, part.Result))]),
            Diagnostics = [.. bySite.Warnings, .. TaskResult.DiagnosticsOf(sections)],
            Subheading = summary,
            Notes = [summary],
            Details = new JsonObject
            {
                ["level"] = state.Plan.QuestionOf(state.Plan.Questions[0]).Level,
                ["questions"] = new JsonObject(parts.Select(part => KeyValuePair.Create(part.Planned.Name, (JsonNode?)part.ToJson()))),
            },
            Text = output =>
            {
                output.WriteLine(TextTable.Printable(title));
                Array.ForEach(parts, part => output.Write(output.NewLine + part.Named.ToText()));
                output.WriteLine(output.NewLine + summary);
            },
        };
    }

    private static Part PartOf(PlanState state, PlannedQuestion planned, FinishedQuestion finished, PlanSheets bySite)
    {
        if (finished.Failure is { } failure)
        {
            var failed = StudyCodes.QuestionFailed.Of($"The question failed: {failure}.");
            return new Part(planned, new TaskResult("no answer", []) { Diagnostics = [failed] }, failure);
        }

        var findings = StudyReplay.Run(state.StateOf(planned, finished.Sums)).Findings ?? throw StudyState.Invalid();
        var result = bySite.AddTo(findings.Result, planned, findings);
        result = result with { Diagnostics = [.. result.Diagnostics, .. ReplacedFilter.NotesOn(state.Plan, planned, state.Where)] };
        return new Part(planned, result, Failure: null) { Findings = findings };
    }

    private sealed record Part(PlannedQuestion Planned, TaskResult Result, string? Failure)
    {
        /// <summary>Null if the question failed.</summary>
        public StudyFindings? Findings { get; init; }

        /// <summary>The question's name as words.</summary>
        public string Label => Prose.Capitalised(Planned.Name.Replace('_', ' '));

        public TaskResult Headed => Result with { Heading = $"{Label}: {Result.Heading ?? Result.Title}" };

        public TaskResult Named => Result with { Title = $"{Planned.Name}: {Result.Title}" };

        public ResultTable Qualified(ResultTable table) =>
            table with
            {
                Name = $"{Planned.Name}-{table.Name}",
                Title = $"{Planned.Name}: {table.Title}",
            };

        public JsonObject ToJson()
        {
            var json = Result.ToJson(Planned.Declaration.Task);
            json["failure"] = Failure;
            return json;
        }
    }
}
