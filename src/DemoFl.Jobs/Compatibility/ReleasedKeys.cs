namespace DemoFl.Jobs;

internal static class ReleasedKeys
{
    public static Dictionary<string, string> TextsOf(JobValues values) => values.Texts.ToDictionary();
}
