namespace DemoFl.Tests;

/// <summary>A test on real public data, from DEMOFL_DATA, or ../shared/data or ../shared beside the repository; skipped where there is none.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class DataFactAttribute : FactAttribute
{
    public DataFactAttribute(string folder)
    {
        if (!Directory.Exists(PathOf(folder))) Skip = $"There is no '{folder}' data; set DEMOFL_DATA to a directory that has it.";
    }

    public static string PathOf(string folder)
    {
        string shared = Path.Combine(Repository.Root, "..", "shared"), data = Path.Combine(shared, "data", folder);
        return Environment.GetEnvironmentVariable("DEMOFL_DATA") is { Length: > 0 } configured ? Path.Combine(configured, folder) : Directory.Exists(data) ? data : Path.Combine(shared, folder);
    }
}
