using DemoFl.Analytics.Studies;
using DemoFl.Consent;

namespace DemoFl.Analytics.Plans;

/// <summary>
/// Carries an owner's denials through a project. A plan's ID changes with the project's version, the sites and the other questions, so the
/// questions themselves are compared.
/// </summary>
internal static class DeniedQuestions
{
    /// <summary>A plan with all questions of a denied one is denied too. One with a similar question never passes unasked.</summary>
    public static Section AppliedTo(Section section, StudyPlan plan, ProjectGrant project)
    {
        var others = Gate.Decisions(section.Place, AskKind.Plan).Where(other => other.Ask.Id != section.Ask.Id);
        Decision[] denials = [.. others.Where(other => other.IsRefusal || other.WasDenied)];
        if (denials is [])
        {
            return section;
        }

        string[] versions = Array.ConvertAll(OwnedProject.VersionsOf(section.Place, project.Terms.Name), version => version.Id);
        var questions = QuestionsOf(plan);
        var topics = TopicsOf(plan);
        foreach (var denial in denials)
        {
            if (StudyPlan.Find(denial.Ask.Terms) is not { Project: { } id } denied || !versions.Contains(id))
            {
                continue;
            }

            if (denial.IsRefusal && questions.IsSupersetOf(QuestionsOf(denied)))
            {
                section = section with { Repeats = [.. section.Repeats, denial.Ask.Id] };
            }
            else if (TopicsOf(denied).Any(topic => topics.Any(topic.Resembles)))
            {
                var summary = section.Ask.Summary! with { Changed = "You have denied a request with a similar question." };
                section = section with { Ask = section.Ask with { PassesAt = null, Summary = summary } };
            }
        }

        return section;
    }

    private static HashSet<string> QuestionsOf(StudyPlan plan) => [.. plan.Questions.Select(question => $"{plan.QuestionOf(question)}")];

    private static Topic[] TopicsOf(StudyPlan plan) => [.. plan.Questions.Select(plan.QuestionOf).Select(TopicOf)];

    private static Topic TopicOf(StudyQuestion question)
    {
        var analysis = Analysis.Of(question);
        var fields = analysis.Variables.SelectMany(variable => variable.Fields);
        var columns = fields.Select(field => analysis.Schema.Fields[field].Name);
        return new Topic(question.Task, question.Formula ?? question.Columns, [.. columns]);
    }

    /// <summary>The analysis of a question, its formula or list of columns as written, and the columns of its variables.</summary>
    private sealed record Topic(string Task, string? Text, HashSet<string> Columns)
    {
        /// <summary>Another filter, grouping, option or spelling can give nearly the same answer, as can more or fewer columns.</summary>
        public bool Resembles(Topic other) =>
            Task == other.Task && (Text == other.Text || Columns.IsSubsetOf(other.Columns) || Columns.IsSupersetOf(other.Columns));
    }
}
