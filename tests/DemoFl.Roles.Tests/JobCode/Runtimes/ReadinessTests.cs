using DemoFl.Cli.Tests;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Storage;

namespace DemoFl.JobCode.Tests;

[Slow]
public sealed class ReadinessTests : RuntimeFolderTests
{
    [SandboxFact]
    public async Task Doctor_TwoRuntimes_RunsAFunctionInEach()
    {
        string broken = $"python: {Settings.Python}, env: {{PYTHONSAFEPATH: 1, PYTHONHOME: /absent}}";
        string config = Configure($"runtimes: {{sound: {{python: {Settings.Python}}}, broken: {{{broken}}}}}");

        var (_, output, _) = await ConsoleRun.InvokeAsync("doctor", "--config", config);

        Assert.Matches("(?m)^ok +code +runtime sound: .* runs a function in a sandbox", output);
        Assert.Matches("(?mi)^fail +code +runtime broken: .* cannot run a function.*[^.]\\. Fix: ", output);
    }

    [SandboxFact]
    public void Packages_OneMissing_RefuseTheJobUntilItIsInstalledAndAreNeverImported()
    {
        CommandSetting.Set("PYTHONUSERBASE", Folder["user"]);
        Write("code/requirements.txt", "rare>=2");
        var check = new PackageCheck(Settings, Pack(""), hasTable: false);
        Assert.Equal("its Python lacks rare>=2", Assert.IsType<NodeRefusedException>(Outcome()).Holdup!.Told);

        Write($"user/{UserLibrary}/rare-2.1.dist-info/METADATA", "Name: rare\nVersion: 2.1\n");
        Write($"user/{UserLibrary}/rare/__init__.py", "raise SystemExit(1)");
        Assert.Null(Outcome());

        Exception? Outcome()
        {
            var offer = new JobOffer(default, null!, new(), default);
            Assert.Throws<UnreadTableException>(() => check.Require("north", offer)).Work!(default);
            return Record.Exception(() => check.Require("north", offer));
        }
    }

    [SandboxFact]
    public async Task Package_ThatStatesNoProtocolVersion_IsToldToUpgrade()
    {
        Write("old/demofl/__init__.py", "");
        Write("old/demofl/_installation.py", """print('{"executable": "python3", "folders": [], "searchPath": [], "missing": []}')""");
        CommandSetting.Set("PYTHONPATH", Folder["old"]);
        var settings = new CodeSettings { Python = Interpreter.Path };

        var refusal = await Assert.ThrowsAsync<CodeException>(() => PythonInstallation.ForFunctionsAsync(settings, [], used: [], default));

        Assert.Equal("its Python package has another protocol version", refusal.Told);
        Assert.Contains("states none. Upgrade DemoFl at the Python package of", refusal.Message, StringComparison.Ordinal);
    }

    [FunctionsProcessTests.RSandboxFact]
    public async Task Packages_AnalystsRequirements_ReachNoCommandLine()
    {
        var settings = new CodeSettings { Python = Recorded(Interpreter.Path), Rscript = Recorded("Rscript") };
        CommandSetting.Set("PYTHONPATH", Interpreter.Package);

        var inPython = await Assert.ThrowsAsync<CodeException>(() =>
            PythonInstallation.ForFunctionsAsync(settings, ["numpy", "rare >=2, <3"], used: [], default)
        );
        var inR = await Assert.ThrowsAsync<CodeException>(() => RInstallation.RequireAsync(settings, ["stats", "rare >= 2"], [], default));

        Assert.Equal(["its Python lacks rare >=2, <3", "its R lacks rare >= 2"], [inPython.Told, inR.Told]);
        Assert.DoesNotContain("rare", File.ReadAllText(Folder["arguments"]), StringComparison.Ordinal);

        string Recorded(string program)
        {
            string script = $"#!/bin/sh\necho \"$@\" >>'{Folder["arguments"]}'\nexec '{CodeProcess.Find(program)}' \"$@\"\n";
            var file = new FileInfo(Write($"recorded-{Path.GetFileName(program)}", script));
            if (!OperatingSystem.IsWindows())
            {
                file.UnixFileMode |= UnixFileMode.UserExecute;
            }

            return file.FullName;
        }
    }

    /// <summary>The layout of uv: a chain of links to the interpreter, and a package whose files are links into a cache.</summary>
    [SandboxFact]
    public async Task Sandbox_PythonAndPackageBehindLinks_RunsAFunction()
    {
        Link("uv/bin/python3", Links.RealPath(CodeProcess.Find(Interpreter.Path)));
        Link("env/bin/python", Folder["uv/bin/python3"]);
        Write("env/pyvenv.cfg", $"home = {Path.GetDirectoryName(Links.RealPath(Folder["env/bin/python"]))}\n");
        File.AppendAllText(Folder["env/pyvenv.cfg"], "include-system-site-packages = true\n");
        foreach (string file in (string[])["rare/__init__.py", "rare-1.dist-info/METADATA"])
        {
            Link($"env/{UserLibrary}/{file}", Write($"cache/wheel/{file}", ""));
        }

        CommandSetting.Set("PYTHONPATH", Interpreter.Package);
        Write("code/sites.py", "import rare.__init__");
        await LoadAsync(new CodeSettings { Python = Folder["env/bin/python"] });
    }

    /// <summary>The layout of renv: a library of links into a cache.</summary>
    [FunctionsProcessTests.RSandboxFact]
    public async Task Sandbox_RPackageBehindALink_IsFound()
    {
        Write("cache/rare/1.0/rare/DESCRIPTION", "Package: rare\nVersion: 1.0\n");
        Link("renv/rare", Folder["cache/rare/1.0/rare"]);
        Write("code/sites.R", "stopifnot(utils::packageVersion('rare') == '1.0')");

        await LoadAsync(
            new CodeSettings
            {
                Rscript = "Rscript",
                Variables = new Dictionary<string, string> { ["R_LIBS"] = Folder["renv"] },
            }
        );
    }

    private static string UserLibrary => $"lib/{Path.GetFileName(Links.RealPath(CodeProcess.Find(Interpreter.Path)))}/site-packages";

    private void Link(string name, string target)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Folder[name])!);
        File.CreateSymbolicLink(Folder[name], target);
    }

    private async Task LoadAsync(CodeSettings settings)
    {
        await using var process = new FunctionsProcess(CodeArchive.Load(Folder["code"]), settings);
        await process.StartAsync(default);
        Assert.True(process.IsRunning);
    }
}
