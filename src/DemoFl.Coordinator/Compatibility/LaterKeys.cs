namespace DemoFl.Coordinator.Compatibility;

internal static class LaterKeys
{
    public static Dictionary<string, string> WithoutUnused(IEnumerable<KeyValuePair<string, string>> settings) =>
        Definitions.OptionalKeys.WithoutUnused(settings);
}
