namespace DemoFl.Cli.Tests.Deployment;

/// <summary>
/// What scripts/publish packs for NuGet, installed where there is no checkout: the command serves, and a program of an owner's takes part.
/// </summary>
public sealed class PackageTests : FolderTests
{
    private static readonly string Version = typeof(ExitCode).Assembly.GetName().Version!.ToString(3);

    private static readonly string Project = $"""
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <OutputType>Exe</OutputType>
            <TargetFramework>net10.0</TargetFramework>
            <Nullable>enable</Nullable>
            <ImplicitUsings>enable</ImplicitUsings>
            <RestoreLockedMode>false</RestoreLockedMode>
            <RestoreAdditionalProjectSources>PACKAGES</RestoreAdditionalProjectSources>
          </PropertyGroup>
          <ItemGroup>
            <PackageReference Include="DemoFl.Node" Version="{Version}" />
            <PackageReference Include="DemoFl.Jobs" Version="{Version}" />
          </ItemGroup>
        </Project>
        """;

    private const string Program = """
        using DemoFl.Jobs;
        using DemoFl.Node.Tests.Examples;
        using Microsoft.Extensions.Logging.Abstractions;

        string data = JobFile.Parse("data: 'DATA'", []).Data;
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var parties = new[] { "ada", "bob", "cyd" }.Select(name => new Hospital(TextWriter.Null).TakePartAsync(
            new Uri(args[0]), name, args[1], data, NullLogger<DemoFl.Node.Node>.Instance, stop.Token));
        Console.WriteLine(string.Join('\n', await Task.WhenAll(parties)));
        """;

    [LinuxFact]
    public async Task Packages_InstalledElsewhere_TrainTogether()
    {
        string packages = Path.Combine(await Published.FolderAsync(Folder, "--packages"), "packages");
        Published.AssertNotices(Published.NoticesIn(Path.Combine(packages, $"demofl.{Version}.nupkg")), withRuntime: false);
        await RunAsync(
            "dotnet",
            "tool",
            "install",
            "demofl",
            "--tool-path",
            Folder["tool"],
            "--add-source",
            packages,
            "--version",
            Version
        );

        string program = Directory.CreateDirectory(Folder["program"]).FullName;
        File.WriteAllText(Path.Combine(program, "program.csproj"), Project.Replace("PACKAGES", packages, StringComparison.Ordinal));
        File.WriteAllText(Path.Combine(program, "Program.cs"), Program.Replace("DATA", Small.Data, StringComparison.Ordinal));
        File.Copy(
            Path.Combine(Repository.Root, "tests", "DemoFl.Node.Tests", "Examples", "Hospital.cs"),
            Path.Combine(program, "Hospital.cs")
        );
        await RunAsync("dotnet", "build", program, "-o", Folder["built"], "-v", "quiet");

        using var server = Demofl.StartProgram(
            Path.Combine(Folder["tool"], "demofl"),
            ["server", "--json", "--port", "0", "--folder", Folder["run"], .. Small.Job("rounds=1")]
        );
        string address = (await server.EventAsync("listening")).Text("address");
        Assert.Contains(
            "1 round committed",
            await RunAsync("dotnet", Path.Combine(Folder["built"], "program.dll"), address, Folder["keys"]),
            StringComparison.Ordinal
        );
        Assert.Equal(ExitCode.Success, (await server.EndAsync()).ExitCode);
    }

    private Task<string> RunAsync(params string[] program) =>
        Programs
            .RunAsync(program, with: start =>
            {
                // What other people's packages are made of is there already; ours must not stay behind.
                string shared = Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");
                start.Environment["NUGET_FALLBACK_PACKAGES"] = Environment.GetEnvironmentVariable("NUGET_PACKAGES") ?? shared;
                start.Environment["NUGET_PACKAGES"] = Folder["packages"];
            })
            .SucceededAsync();
}
