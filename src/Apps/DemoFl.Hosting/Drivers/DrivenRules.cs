using DemoFl.Jobs;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>Puts the declarations of the analyst's functions into her job.</summary>
internal static class DrivenRules
{
    /// <summary>The job with the key <c>argument-rules</c> as the marks have it. Without declarations, the key stays unset.</summary>
    /// <exception cref="CliException">A declaration is invalid, or the key contradicts the marks.</exception>
    public static JobValues Apply(JobValues values, IReadOnlyList<MarkedFunction> marks)
    {
        var declared = ArgumentRules.Of(marks, values.IsInProject());
        if (declared?.Objection() is { } invalid)
        {
            throw new CliException($"The functions' declarations are invalid: {invalid}.");
        }

        string key = FunctionKeys.Rules.Key;
        if (values.IsGiven(key) && !ArgumentRules.AreSame(declared, FunctionKeys.RulesOf(values)))
        {
            throw new CliException($"{key} differs from what the functions declare. Open a new job without the key, which is filled in.");
        }

        if (declared is null)
        {
            return values;
        }

        var filled = values.With(FunctionKeys.Rules, declared.ToJson())
            ?? throw new CliException("The functions' declarations exceed 64 KiB. Replace long lists of choices by a pattern.");
        return FunctionKeys.RulesObjection(filled) is { } objection ? throw new CliException(objection) : filled;
    }
}
