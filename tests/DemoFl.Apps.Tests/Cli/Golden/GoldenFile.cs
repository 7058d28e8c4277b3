namespace DemoFl.Cli.Tests.Golden;

/// <summary>A file of expected output. With DEMOFL_WRITE_GOLDEN=1, the tests rewrite their files.</summary>
internal static class GoldenFile
{
    public static string PathOf(string name) => Path.Combine(Repository.Root, "tests", "DemoFl.Apps.Tests", "Cli", "Golden", name);

    public static void Verify(string name, IEnumerable<string> lines)
    {
        string actual = string.Join('\n', lines).TrimEnd() + "\n";
        if (Environment.GetEnvironmentVariable("DEMOFL_WRITE_GOLDEN") == "1")
        {
            File.WriteAllText(PathOf(name), actual);
        }

        Assert.Equal(File.ReadAllText(PathOf(name)), actual);
    }

    /// <summary>The JSON lines of a file of events.</summary>
    public static string[] EventsIn(string name) => [.. File.ReadLines(PathOf($"Events/{name}.txt")).Where(line => line.StartsWith('{'))];
}
