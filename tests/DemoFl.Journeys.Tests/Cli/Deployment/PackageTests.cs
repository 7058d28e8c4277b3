namespace DemoFl.Cli.Tests.Deployment;

/// <summary>
/// What scripts/publish packs for NuGet, installed where there is no checkout: the command serves, and a program of an owner's takes part.
/// </summary>
[Long]
public sealed class PackageTests : FolderTests
{
    private static readonly string Version = typeof(ExitCode).Assembly.GetName().Version!.ToString(3);

    private static readonly string Project = $"""
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <OutputType>Exe</OutputType>
            <TargetFramework>net11.0</TargetFramework>
            <Nullable>enable</Nullable>
            <ImplicitUsings>enable</ImplicitUsings>
            <RestoreLockedMode>false</RestoreLockedMode>
            <RestoreAdditionalProjectSources>PACKAGES</RestoreAdditionalProjectSources>
          </PropertyGroup>
          <ItemGroup>
            <PackageReference Include="DemoFl.Sdk" Version="{Version}" />
          </ItemGroup>
        </Project>
        """;

    private const string Program = """
        using DemoFl.Sdk;

        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var options = new JoinOptions { Server = args[0], KeysFolder = args[1] };
        var parties = new[] { "ada", "bob", "cyd" }.Select(name => new Party(name, (_, _) => new RoundSummary(100, 0)));
        var results = await Task.WhenAll(parties.Select(party => Federation.JoinAsync(party, options, cancellationToken: stop.Token)));
        Console.WriteLine($"{results.Count(result => result.Model is not null)} parties have the model");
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
        File.WriteAllText(Path.Combine(program, "Program.cs"), Program);
        await RunAsync("dotnet", "build", program, "-o", Folder["built"], "-v", "quiet");

        using var server = Demofl.StartProgram(
            Path.Combine(Folder["tool"], "demofl"),
            ["server", "--json", "--port", "0", "--folder", Folder["run"], .. Small.Job("rounds=1")]
        );
        string address = (await server.EventAsync("listening")).Text("address");
        Assert.Contains(
            "3 parties have the model",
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
