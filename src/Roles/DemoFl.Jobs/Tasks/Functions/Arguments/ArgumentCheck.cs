using DemoFl.Reporting;
using DemoFl.Rounds.Functions;

namespace DemoFl.Jobs;

/// <summary>
/// Holds a call's arguments against the job's declarations. It reads no rows, so a refusal reveals none. A node runs it
/// before it charges a call, and a driver before it sends one. Immutable.
/// </summary>
/// <param name="rules">Valid rules.</param>
/// <param name="table">Null for a job without a schema.</param>
/// <param name="isForR">Whether the functions are written in R.</param>
/// <param name="ownersColumns">Reads the columns whose names the site's owner has written; null if there are none.</param>
internal sealed class ArgumentCheck(
    ArgumentRules rules,
    TableHandover? table,
    bool isForR = false,
    Func<IEnumerable<string>>? ownersColumns = null
)
{
    private const int MaxQuoted = 300;

    private readonly PlainNames _names = new(table, isForR, ownersColumns ?? (() => []));

    /// <summary>The arguments as the function gets them: each formula is replaced by its rendering.</summary>
    /// <exception cref="CallFaultException">The rules lack the function, or do not allow an argument.</exception>
    public MapValue Apply(string function, MapValue arguments)
    {
        var parameters = Array.Find(rules.Functions, known => known.Name == function)?.Parameters
            ?? throw new CallFaultException(CallFault.UnknownFunction, $"the job's declarations have no function {function}");
        var passed = new MapValue();
        foreach (var (name, value) in arguments.Items)
        {
            var rule = Array.Find(parameters, known => known.Name == name) ?? throw Unknown(function, name, parameters);
            try
            {
                passed.Items[name] = new ValueCheck(rule, _names).Apply(value);
            }
            catch (FormatException e)
            {
                string allowed = Shown(rule.Description);
                throw Refusal($"The argument '{name}' of {function} may be {allowed}. It is refused: {Shown(e.Message.TrimEnd('.'))}.");
            }
        }

        return passed;
    }

    private static CallFaultException Unknown(string function, string name, ParameterRule[] parameters)
    {
        string known = parameters is [] ? "none" : string.Join(", ", parameters.Select(rule => rule.Name));
        return Refusal($"{function} has no declared parameter '{Shown(name)}'. It has: {known}.");
    }

    private static CallFaultException Refusal(string detail) => new(CallFault.BadArguments, detail);

    private static string Shown(string text) => TextTable.Printable(text.Length > MaxQuoted ? $"{text[..MaxQuoted]}..." : text);
}
