using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Privacy;
using DemoFl.Rounds.Functions;

namespace DemoFl.Sites;

/// <summary>Words the part of a job's request that lists its functions, and what their arguments may be.</summary>
internal static class ArgumentReview
{
    public const string Advice = "Approve if you trust the analyst, and the limits fit the purpose.";

    private const string CouldBeCode = "A text among them could be code, which runs at your site if a function evaluates it.";
    private const string SinglesOut = "A free number, coefficient or formula can still single out one person";
    private const string MarksOfCode = "([{`\"';";
    private const int MaxNames = 10;

    /// <summary>The keys that say which rows and sites are used, and how much. The others only tune the protocol.</summary>
    private static readonly string[] ShownKeys =
    [
        .. FunctionKeys.All.Select(setting => setting.Key).Except([FunctionKeys.Rules.Key]),
        .. CohortKeys.Settings.Select(setting => setting.Key),
        TreeKeys.MinRows.Key,
        QueueKeys.Sites,
    ];

    /// <summary>The finding on the arguments. Its risk is high if a text of the analyst's could run as code.</summary>
    public static RequestFinding FindingOf(FunctionsOffer job)
    {
        const string Unsuppressed = "Small counts are not suppressed";
        const string WithEnoughCalls = "With enough calls, the analyst can single out one person.";
        if (!job.Request.HasOnlyCheckedArguments)
        {
            return new(Risk.High, $"{Unsuppressed}, and a text argument could be code. {WithEnoughCalls}", Advice);
        }

        if (NamesLikeCode(job.Data.Handover) is not [])
        {
            return new(Risk.High, $"{Unsuppressed}, and some names in the schema could be code. {WithEnoughCalls}", Advice);
        }

        return new(Risk.Medium, $"The arguments are checked, but small counts are not suppressed. {SinglesOut}.", Advice);
    }

    /// <summary>Whether a project covers a job's functions: no text can reach them as code, and they get no identifiers.</summary>
    public static bool AreCovered(FunctionsOffer job, ProjectScope scope)
    {
        var request = job.Request;
        if (!request.HasOnlyCheckedArguments || request.TextColumns is not [] || NamesLikeCode(job.Data.Handover) is not [])
        {
            return false;
        }

        bool hasFreeArguments = request.Rules!.Has(ParameterKind.Numbers) || request.Rules.Has(ParameterKind.Formula);
        return scope.FreeArguments || (!hasFreeArguments && request.Derive is null);
    }

    /// <summary>Of a request's settings as KEY=VALUE, those that concern the owner.</summary>
    public static string[] ShownOf(string[] settings) => Array.FindAll(settings, setting => ShownKeys.Contains(setting.Split('=')[0]));

    /// <summary>The lines for the details.</summary>
    public static string[] LinesOf(FunctionsOffer job)
    {
        var functions = job.Request.Rules is { } rules ? Declared(rules) : Undeclared(job);
        return [.. functions, .. NamesLikeCode(job.Data.Handover), $"{SinglesOut}, for example by moving a threshold."];
    }

    private static IEnumerable<string> Declared(ArgumentRules rules)
    {
        foreach (var function in rules.Functions)
        {
            var parameters = function.Parameters.Select(rule => $"{rule.Name}: {rule.Description}");
            yield return $"{function.Name}({string.Join("; ", parameters)})";
        }

        yield return "Your node refuses any other function or argument, and the job if its functions declare anything else.";
        if (rules.Has(ParameterKind.Unchecked))
        {
            yield return $"Some arguments are unchecked. {CouldBeCode}";
        }
    }

    private static string[] Undeclared(FunctionsOffer job)
    {
        const string Unchecked = $"The job declares no arguments, so your node checks none. {CouldBeCode}";
        if (job.Code is null)
        {
            return [Unchecked];
        }

        const string Source = "Your node has read this list from the code's text. Every function that the code marks can be called.";
        return [.. MarkedSource.SignaturesIn(job.Code), Source, Unchecked];
    }

    /// <summary>They pass no check as an argument, but the functions still find them in the table.</summary>
    private static string[] NamesLikeCode(TableHandover? table)
    {
        string[] names = table is null ? [] : [.. table.ColumnNames, .. table.CategoryNames];
        string[] found = [.. names.Where(name => name.Any(MarksOfCode.Contains)).Distinct()];
        if (found is [])
        {
            return [];
        }

        string listed = string.Join(", ", found.Take(MaxNames)) + (found.Length > MaxNames ? $", and {found.Length - MaxNames} more" : "");
        return [$"These names of the analyst's schema could be code, if a function builds a formula from its table: {listed}"];
    }
}
