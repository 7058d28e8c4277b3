using DemoFl.Hosting.Nodes;
using DemoFl.Sites;
using DemoFl.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.JobCode.Tests;

/// <summary>The base of tests that write a job's code.</summary>
public abstract class CodeFolderTests : FolderTests
{
    /// <summary>Starts a process in a session of its own, which has the test's mark in its command line. It outlasts any wait.</summary>
    private protected string Daemon =>
        $"import subprocess; subprocess.Popen(['{Mark}', '900'], executable='sleep', start_new_session=True)\n";

    private string Mark { get; } = $"daemon-{Guid.NewGuid():N}";

    /// <summary>An interpreter that counts its starts in the file <c>starts</c>.</summary>
    private protected CodeSettings Settings => field ??= new() { Python = WritePython() };

    internal static JobConsent ConsentAt(NodeHost host, string name) =>
        new(host, name, new(host, datasets: null!, party: 0, placeOf: null!));

    /// <summary>The interpreter starts once to check a job's packages, and once more before each start of its code.</summary>
    private protected int InterpreterStarts => File.Exists(Folder["starts"]) ? File.ReadAllLines(Folder["starts"]).Length : 0;

    private protected static PartyCode CodeAt(NodeHost host) =>
        new(host, ConsentAt(host, host.Name), datasets: null!, party: 0, NullLoggerFactory.Instance);

    private protected string Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Folder[name])!);
        return Folder.Write(name, text);
    }

    private protected CodeArchive Pack(string trainer)
    {
        Write("code/trainer.py", trainer);
        return CodeArchive.Load(Folder["code"]);
    }

    private protected async Task UntilDaemonsAsync(int count)
    {
        using var late = new CancellationTokenSource(Timeouts.Hang);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (Directory.GetDirectories("/proc").Count(IsDaemon) != count)
        {
            await pace.WaitForNextTickAsync(late.Token);
        }
    }

    private bool IsDaemon(string process)
    {
        try
        {
            return File.ReadAllText(Path.Combine(process, "cmdline")).StartsWith(Mark, StringComparison.Ordinal);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private string WritePython()
    {
        string command = $"PYTHONPATH='{Interpreter.Package}' exec {Interpreter.Path} -B \"$@\"";
        string path = Write("python", $"#!/bin/sh\necho >> '{Folder["starts"]}'\n{command}\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        return path;
    }
}
