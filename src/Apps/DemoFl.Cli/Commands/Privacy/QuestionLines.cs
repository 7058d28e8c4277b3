using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Analytics.BySite;
using DemoFl.Privacy;

namespace DemoFl.Cli.Commands.Privacy;

/// <summary>The question log as <c>demofl privacy book</c> shows it.</summary>
internal static class QuestionLines
{
    public static JsonArray ToJson(LoggedQuestion[] questions) => new([.. questions.Select(JsonOf)]);

    public static void Write(LoggedQuestion[] questions, List<AskedQuestion> asked, TextWriter output)
    {
        if (questions.Length > 0)
        {
            output.WriteLine();
            output.WriteLine($"Questions answered exactly: {questions.Length}; flagged: {questions.Count(q => q.Flags.Length > 0)}.");
        }

        foreach (var q in questions)
        {
            string author = q.Author.Length > 0 ? q.Author : "(no author)";
            string sites = q.Sites is [] ? "any sites" : Count(q.Sites.Length, "site");
            string[] lines =
            [
                $"{q.Number, 4}  {q.Time:u}  {author}, level {q.Level}, {sites}, {q.Subsets[0].Rows:N0} of your rows",
                $"      {q.Text}",
                .. asked
                    .Where(a => a.Run == q.Run && a.Text == q.Text && a.Refusal is not "")
                    .Take(1)
                    .Select(_ => "      Refused after its rows were counted."),
                .. q.Flags.Select(flag => $"      FLAGGED: {TextOf(flag, q.Number)}"),
            ];
            Array.ForEach(lines, line => output.WriteLine(TextTable.Printable(line)));
        }
    }

    public static JsonArray ToJson(List<AskedQuestion> questions) =>
        new([
            .. questions.Select(q => new JsonObject
            {
                ["time"] = q.Time,
                ["run"] = q.Run,
                ["author"] = q.Author,
                ["text"] = q.Text,
                ["schema"] = q.Schema,
                ["changedReadings"] = JsonOutput.ArrayOf(q.ChangedReadings),
                ["refusal"] = q.Refusal is "" ? null : q.Refusal,
                ["finding"] = q.Finding,
            }),
        ]);

    /// <summary>Writes the questions that were refused or changed a reading.</summary>
    public static void Write(List<AskedQuestion> questions, TextWriter output)
    {
        var shown = questions.FindAll(q => q is not { Refusal: "", ChangedReadings: [] });
        if (shown.Count > 0)
        {
            int refused = shown.Count(q => q.Refusal is not "");
            output.WriteLine();
            output.WriteLine($"Questions refused: {refused}; with a changed reading: {shown.Count - refused}.");
        }

        foreach (var q in shown)
        {
            string[] lines =
            [
                $"      {q.Time:u}  {(q.Author.Length > 0 ? q.Author : "(no author)")}",
                $"      {q.Text}",
                .. q.Refusal is ""
                    ? q.ChangedReadings.Select(line => $"      FLAGGED: {line}")
                    : [$"      REFUSED: {q.Refusal.ReplaceLineEndings(" ")}"],
            ];
            Array.ForEach(lines, line => output.WriteLine(TextTable.Printable(line)));
        }
    }

    public static JsonArray ToJson(List<OwnValidation> validations) =>
        [.. validations.Select(validation => JsonSerializer.SerializeToNode(validation, QuestionLogJson.Default.OwnValidation))];

    /// <summary>Writes the site's own figures beside the pooled ones.</summary>
    public static void Write(List<OwnValidation> validations, TextWriter output)
    {
        if (validations.Count > 0)
        {
            output.WriteLine();
            output.WriteLine($"Your own figures beside the pooled ones: {Count(validations.Count, "question")}.");
        }

        foreach (var validation in validations)
        {
            string[] lines =
            [
                $"      {validation.Time:u}  {validation.Text}",
                $"      {OwnFigures.FateOf(validation)}",
                .. OwnFigures.LinesOf(validation),
            ];
            Array.ForEach(lines, line => output.WriteLine(TextTable.Printable(line)));
        }
    }

    public static string TextOf(DifferencingFlag flag, int number)
    {
        (int Count, string Unit)[] differences = [(flag.Rows, "row"), (flag.Persons, "person"), (flag.Sites, "site")];
        var present = differences.Where(difference => difference.Count > 0);
        string by = string.Join(" and ", present.Select(d => Count(d.Count, d.Unit)));
        return flag.Question == number ? $"two of its own sums differ by {by}" : $"differs from question {flag.Question} by {by}";
    }

    private static string Count(int count, string unit) => count == 1 ? $"1 {unit}" : $"{count} {unit}s";

    private static JsonObject JsonOf(DifferencingFlag flag)
    {
        var json = new JsonObject
        {
            ["question"] = flag.Question,
            ["rows"] = flag.Rows,
            ["sites"] = flag.Sites,
        };
        if (flag.Persons > 0)
        {
            json["persons"] = flag.Persons;
        }

        return json;
    }

    private static JsonObject JsonOf(LoggedQuestion question) =>
        new()
        {
            ["number"] = question.Number,
            ["time"] = question.Time,
            ["run"] = question.Run,
            ["author"] = question.Author,
            ["text"] = question.Text,
            ["level"] = question.Level,
            ["sites"] = JsonOutput.ArrayOf(question.Sites),
            ["rows"] = question.Subsets[0].Rows,
            ["flags"] = new JsonArray([.. question.Flags.Select(JsonOf)]),
        };
}
