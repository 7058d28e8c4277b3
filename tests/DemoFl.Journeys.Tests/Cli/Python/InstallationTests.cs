using DemoFl.Cli.Tests.Deployment;

namespace DemoFl.Cli.Tests.Python;

/// <summary>Installs the package with pip outside the checkout, by each documented method, and trains its example.</summary>
[Long]
public sealed class InstallationTests : FolderTests
{
    [PythonFact("pip", "grpc", "google.protobuf", "sklearn")]
    public async Task Wheel_InstalledElsewhere_TrainsTheExample()
    {
        await MakeRepositoryAsync();
        await RunAsync(
            Interpreter.Path,
            "-m",
            "pip",
            "wheel",
            "--no-deps",
            "--wheel-dir",
            Folder["wheels"],
            Folder["repository/src/python"]
        );

        await InstallAndTrainAsync(Assert.Single(Directory.GetFiles(Folder["wheels"], "demofl-*-py3-none-any.whl")));
    }

    [PythonFact("pip", "grpc", "google.protobuf", "torch")]
    public async Task GitAddress_InstalledElsewhere_TrainsTheExample()
    {
        await MakeRepositoryAsync();
        var environment = new VirtualEnvironment(Folder);

        await environment.InstallAsync($"git+file://{Folder["repository"]}#subdirectory=src/python");

        var withoutProgram = await environment.ShellAsync("python -c 'import demofl; demofl.run()'");
        Assert.Contains("scripts/publish --wheel", withoutProgram.Error, StringComparison.Ordinal);
        string program = Path.Combine(Directory.CreateDirectory(environment.ProgramFolder).FullName, "demofl");
        string path = Environment.GetEnvironmentVariable("PATH")!;
        File.WriteAllText(program, $"#!/bin/sh\nPATH='{path}'\nexec dotnet '{TestedProgram.Path}' \"$@\"\n");
        await RunAsync("chmod", "+x", program);
        await environment.AssertReadmeTrainsAsync();
    }

    /// <summary>Copies only the Python part, so that pip builds no program.</summary>
    private async Task MakeRepositoryAsync()
    {
        string repository = Folder["repository"];
        await RunAsync("git", "init", "--quiet", repository);
        string[] git = ["git", "-C", Repository.Root, "--git-dir", Path.Combine(repository, ".git"), "--work-tree", "."];
        await RunAsync([.. git, "add", "src/python"]);
        await RunAsync([
            .. git,
            "-c",
            "user.name=test",
            "-c",
            "user.email=test@example.org",
            "commit",
            "--quiet",
            "--message",
            "The package",
        ]);
        await RunAsync("git", "-C", repository, "reset", "--quiet", "--hard");
    }

    private async Task InstallAndTrainAsync(string package)
    {
        await new VirtualEnvironment(Folder).InstallAsync(package);
        string python = Folder["venv/bin/python"];
        string examples = Folder["examples"];
        Directory.Move(Folder["repository/src/python/examples"], examples);
        ExampleTests.WriteHospitals(Folder["data.csv"]);

        string output = await RunAsync(
            python,
            Path.Combine(examples, "breast_cancer.py"),
            "--data",
            Folder["data.csv"],
            "--parties",
            "3",
            "--rounds",
            "1"
        );

        Assert.Contains("round   1  3 of 3 hospitals", output, StringComparison.Ordinal);
    }

    private Task<string> RunAsync(params string[] program) =>
        Programs
            .RunAsync(program, with: start =>
            {
                start.WorkingDirectory = Folder.Path;
                start.Environment["DEMOFL"] = $"dotnet {TestedProgram.Path}";
                start.Environment["PIP_NO_INDEX"] = "1";
            })
            .SucceededAsync();
}
