using System.IO.Compression;

namespace DemoFl.Cli.Tests.Deployment;

/// <summary>The output of scripts/publish, and its licence notices.</summary>
internal static class Published
{
    public const string Notices = "THIRD-PARTY-NOTICES.txt";

    /// <summary>Packages of the lock file that add no file to the program.</summary>
    private static readonly string[] NotBundled =
    [
        "Microsoft.CodeAnalysis.PublicApiAnalyzers",
        "Microsoft.Data.Sqlite",
        "SQLitePCLRaw.bundle_e_sqlite3",
    ];

    /// <summary>Publishes share the checkout's intermediate files, so one runs at a time.</summary>
    private static readonly SemaphoreSlim Checkout = new(1);

    /// <summary>
    /// The files that scripts/release names in DEMOFL_PUBLISHED, or else new ones. Those are not compiled ahead of time: that takes
    /// minutes, and all other tests start a program for which it was done.
    /// </summary>
    public static async Task<string> FolderAsync(TemporaryFolder folder, params string[] options)
    {
        if (Environment.GetEnvironmentVariable("DEMOFL_PUBLISHED") is { Length: > 0 } released)
        {
            return released;
        }

        await Checkout.WaitAsync();
        try
        {
            await PublishAsync(["--out", folder["release"], .. options]);
            return folder["release"];
        }
        finally
        {
            Checkout.Release();
        }
    }

    /// <summary>The notices in a wheel or a NuGet package.</summary>
    public static string NoticesIn(string archive)
    {
        using var zip = ZipFile.OpenRead(archive);
        using var reader = new StreamReader(Assert.Single(zip.Entries, entry => entry.Name == Notices).Open());
        return reader.ReadToEnd();
    }

    public static void AssertNotices(string notices, bool withRuntime)
    {
        var locked = JsonNode.Parse(File.ReadAllText(Path.Combine(Repository.Root, "src", "Apps", "DemoFl.Cli", "packages.lock.json")))!;
        var bundled = locked["dependencies"]![0]!
            .AsObject()
            .Where(package => (string)package.Value!["type"]! != "Project" && !NotBundled.Contains(package.Key));
        Assert.All(bundled, package => Assert.True(Lists($"{package.Key} {package.Value!["resolved"]}\nLicence: ")));
        Assert.Equal(withRuntime, Lists("Microsoft.NETCore.App.Runtime.linux-x64 "));
        Assert.Equal(withRuntime, Lists("Microsoft.AspNetCore.App.Runtime.linux-x64 "));
        Assert.Contains("Permission is hereby granted", notices, StringComparison.Ordinal);

        bool Lists(string heading) => notices.Contains($"=\n{heading}", StringComparison.Ordinal);
    }

    private static async Task PublishAsync(string[] options)
    {
        var (exitCode, output, error) = await Programs.RunAsync(
            [Path.Combine(Repository.Root, "scripts", "publish"), .. options],
            with: start =>
            {
                start.Environment["PublishReadyToRun"] = "false";
                start.Environment["PYTHON"] = Interpreter.Path;
            }
        );
        Assert.True(exitCode == 0, output + error);
        Assert.Empty(error);
    }
}
