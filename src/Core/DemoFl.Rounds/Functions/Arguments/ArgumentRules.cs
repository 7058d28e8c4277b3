using System.Text.Json;

namespace DemoFl.Rounds.Functions;

/// <summary>A function with all the parameters that a call may give it.</summary>
internal sealed record FunctionRules(string Name, ParameterRule[] Parameters);

/// <summary>The declarations of a job's functions, as its terms have them. A call can name no other function or parameter.</summary>
internal sealed record ArgumentRules(FunctionRules[] Functions)
{
    /// <summary>A site's refusal of a job whose rules are not those of its functions.</summary>
    public const string Mismatch =
        "its functions declare other arguments than the job's argument-rules; open the job from a machine that can run the same functions";

    /// <summary>The rules of marked functions; null if none of them declares a parameter.</summary>
    /// <param name="marks">The functions.</param>
    /// <param name="isForProject">Whether they have rules even then, because a project runs only checked functions unasked.</param>
    public static ArgumentRules? Of(IReadOnlyList<MarkedFunction> marks, bool isForProject = false)
    {
        if (marks is [] || !(isForProject || marks.Any(mark => mark.HasDeclarations)))
        {
            return null;
        }

        var byName = marks.OrderBy(mark => mark.Name, StringComparer.Ordinal);
        return new ArgumentRules([.. byName.Select(mark => new FunctionRules(mark.Name, mark.Parameters))]);
    }

    /// <summary>Null if the text is malformed. The rules can still have an <see cref="Objection"/>.</summary>
    public static ArgumentRules? Find(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, FunctionsJson.Default.ArgumentRules);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Whether valid rules equal others, which may be invalid. Null stands for no declarations.</summary>
    public static bool AreSame(ArgumentRules? valid, ArgumentRules? others) =>
        others?.Objection() is null && valid?.ToJson() == others?.ToJson();

    /// <summary>Whether a job's rules, or its lack of them, are those of a site's functions.</summary>
    public static bool Match(ArgumentRules? rules, IReadOnlyList<MarkedFunction> marks, bool isInProject) =>
        AreSame(rules, Of(marks, isForProject: isInProject && rules is not null));

    public string ToJson() => JsonSerializer.Serialize(this, FunctionsJson.Default.ArgumentRules);

    public bool Has(ParameterKind kind) => Functions.SelectMany(function => function.Parameters).Any(rule => rule.Kind == kind);

    /// <summary>The reason for which the rules are invalid, without a full stop; null if they are valid.</summary>
    public string? Objection()
    {
        HashSet<string> names = [];
        foreach (var function in Functions)
        {
            if (function is null || !FunctionCall.IsName(function.Name) || !names.Add(function.Name))
            {
                return "a function's name is invalid, or occurs twice";
            }

            if (ObjectionTo(function.Parameters) is { } objection)
            {
                return $"in {function.Name}, {objection}";
            }
        }

        return null;
    }

    private static string? ObjectionTo(ParameterRule[] parameters)
    {
        HashSet<string> names = [];
        foreach (var rule in parameters)
        {
            if (rule is null || !names.Add(rule.Name))
            {
                return "a parameter is empty, or occurs twice";
            }

            if (rule.Objection() is { } objection)
            {
                return $"'{DemoFl.Reporting.TextTable.Printable(rule.Name)}' is declared wrongly: {objection}";
            }
        }

        return null;
    }
}
