using DemoFl.Analytics.Disclosure;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Output;

/// <summary>Adds the protection level to every format of a result.</summary>
internal static class LevelLabel
{
    public static TaskResult AtLevel(this TaskResult result, Protection level, int sites)
    {
        result.Details["sites"] = sites;
        return result.Labelled(QueryLevels.NameOf(level), $"{sites} sites; protection level {QueryLevels.NameOf(level)}.");
    }

    public static TaskResult Labelled(this TaskResult result, string level, string note)
    {
        result.Details["level"] = level;
        return result.With([], note);
    }
}
