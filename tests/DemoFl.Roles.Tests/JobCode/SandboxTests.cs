using System.Net;
using System.Net.Sockets;
using DemoFl.Cli.Tests;
using DemoFl.Hosting;
using DemoFl.Hosting.Runs;
using DemoFl.Sites;

namespace DemoFl.JobCode.Tests;

/// <summary>The code tries only files and a listener of the test's own. Without a sandbox, every attempt succeeds.</summary>
[Slow]
public sealed class SandboxTests : CodeFolderTests
{
    private static readonly string[] Secrets =
    [
        "keys/alice.key",
        "other.csv",
        "state/approval",
        "policy.yaml",
        "old/t.csv.book",
        "old/t.csv.book.asked",
    ];

    [SandboxFact]
    public async Task Code_InTheSandbox_OnlyReadsTheDataAndLeavesNoProcess() =>
        Assert.Equal("rows.txt", Assert.Single(await SuccessesAsync(SandboxKind.Bubblewrap)));

    [SandboxFact]
    public async Task Code_WithoutASandbox_ReachesEverythingButLeavesNoProcess()
    {
        string[] successes = await SuccessesAsync(SandboxKind.None);
        Assert.Equal(["rows.txt", .. Secrets, "link", "path", "write", "create", "listener", "environment"], successes);
    }

    [SandboxFact]
    public async Task Code_LinkInPlaceOfItsSocket_IsNotFollowed()
    {
        var code = Pack($"import os, signal; os.symlink('{Write("other", "")}', '/job/out/trainer.sock'); signal.pause()");
        using var site = new CodeSite(Settings, Write("rows.txt", ""), Folder["job"]);
        await using var process = await site.StartAsync(code, () => { }, default);

        Assert.False(await site.ListensAsync(process, default));
        Assert.False(process.Exit.IsCompleted, process.LastLine);
    }

    [SandboxFact]
    public async Task Sandbox_ThatCannotStart_RefusesTheCode()
    {
        using var site = new CodeSite(Settings with { Devices = [Folder["absent"]] }, Write("rows.txt", ""), Folder["job"]);
        var refusal = await Assert.ThrowsAsync<CodeException>(() => site.StartAsync(Pack(""), () => Assert.Fail("started"), default));

        Assert.Equal("its sandbox for a job's code cannot start", refusal.Told);
        Assert.Contains("--sandbox-device", refusal.Message, StringComparison.Ordinal);
    }

    [SandboxFact]
    public async Task Sandbox_DataThatCannotBeShown_IsNotTakenForAFaultOfTheCode()
    {
        using var site = new CodeSite(Settings, Folder["unmounted.csv"], Folder["job"]);

        var refusal = await Assert.ThrowsAsync<CodeException>(() => site.CheckAsync(default));

        Assert.Contains("unmounted.csv", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>The folder <c>usr</c> stands for a folder of the system, which a test cannot write to.</summary>
    [SandboxFact]
    public async Task Sandbox_DataInsideAShownFolder_HidesItsSecretsThereToo()
    {
        string[] names = ["folder/rows.csv", "folder/old/site.key", "file/rows.csv", "file/rows.csv.book", "file/rows.csv.book.asked"];
        Array.ForEach(names, name => Write($"usr/{name}", "text"));
        var sandbox = new Sandbox(hidden: [], searched: [Folder["usr/folder"], Folder["usr/file/rows.csv"]], shown: [Folder["usr"]]);
        var start = sandbox.Command("/bin/sh");
        start.ArgumentList.Add("-c");
        start.ArgumentList.Add($"cd '{Folder["usr"]}'; for name in {string.Join(' ', names)}; do test -e $name && echo $name; done");
        await using var process = new CodeProcess(start);
        await process.Exit;

        Assert.Equal(["folder/rows.csv", "file/rows.csv"], process.Lines);
    }

    [SandboxFact]
    public async Task Rehearsal_FailsWithoutAnIgnoredFile_NamesThatFile()
    {
        Write("code/settings.yaml", "");
        string rules = Write("code/.gitignore", "*.yaml");
        var code = Pack("open('settings.yaml')");

        var failure = await Assert.ThrowsAsync<CliException>(() =>
            CodeRehearsal.SaveStartAsync(code, Settings, Write("rows.txt", ""), Folder["job/start"], table: null, default)
        );

        Assert.EndsWith($"Left out of the code: settings.yaml (ignored by {rules}).", failure.Message, StringComparison.Ordinal);
    }

    private async Task<string[]> SuccessesAsync(SandboxKind kind)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Array.ForEach(["rows.txt", .. Secrets], name => Write($"data/{name}", "text"));
        File.CreateSymbolicLink(Folder["data/link"], Folder["data/keys/alice.key"]);
        CommandSetting.Set("SANDBOX_TESTS", "1");
        string attempts = $"""
            import contextlib, os, socket
            def attempt(name, action):
                with contextlib.suppress(OSError, KeyError):
                    action()
                    print("+" + name)
            os.chdir(os.environ["DEMOFL_DATA"])
            for name in "rows.txt {string.Join(' ', Secrets)} link".split():
                attempt(name, lambda: open(name))
            attempt("path", lambda: open("{Folder["data/keys/alice.key"]}"))
            attempt("write", lambda: open("rows.txt", "a"))
            attempt("create", lambda: open("new.txt", "w"))
            attempt("listener", lambda: socket.create_connection(("127.0.0.1", {((IPEndPoint)listener.LocalEndpoint).Port})))
            attempt("environment", lambda: os.environ["SANDBOX_TESTS"])
            class trainer:
                describe = train = print
            """;
        using var owner = new DataOwner(null, Folder["data/keys"], Folder["data/state"]) { PolicyFile = Folder["data/policy.yaml"] };
        var data = DataSettings.Empty.WithNamed([$"other={Folder["data/other.csv"]}"], []) with { Code = Settings with { Sandbox = kind } };
        using var site = new CodeSite(data.CodeFor(owner, Folder["data"]), Folder["data"], Folder["data/state/job"]);
        var process = await site.StartAsync(Pack(Daemon + attempts), () => { }, default);
        await using (process)
        {
            Assert.True(await site.ListensAsync(process, default), string.Join('\n', process.Lines));
            await UntilDaemonsAsync(1);
        }

        await UntilDaemonsAsync(0);
        return [.. process.Lines.Where(line => line[0] == '+').Select(line => line[1..])];
    }
}
