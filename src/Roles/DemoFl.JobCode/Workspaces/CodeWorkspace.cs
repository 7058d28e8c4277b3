using System.Diagnostics;
using DemoFl.Learning;

namespace DemoFl.JobCode;

/// <summary>A workspace as one job's code has it. The job ends if files that it has had may no longer be used. Thread-safe.</summary>
/// <param name="workspace">The project's workspace.</param>
/// <param name="writer">The job's code; null for a party's own functions, which get no files.</param>
internal sealed class CodeWorkspace(Workspace workspace, WorkspaceWriter? writer)
{
    public const string Target = "/job/workspace";

    private const string Variable = "DEMOFL_WORKSPACE";
    private const string Full = "the project's workspace exceeds its quota at this site; ask its owner to empty it, and write less";

    /// <summary>A workspace may have many files, so the time between two looks is this many times that of one.</summary>
    private const int RestFactor = 20;

    private readonly Lock _gate = new();

    /// <summary>The workspace's ID and the data's digest when the code first got the files; null before that.</summary>
    private (string Id, string Data)? _opened;

    private string? _objection;
    private long _nextLook;

    public Workspace Workspace => workspace;

    public WorkspaceWriter? Writer => writer;

    /// <summary>Gives a command the folder, unless that is null.</summary>
    /// <exception cref="CodeException">The runtime cannot show it.</exception>
    public static void Mount(string? folder, ICodeRuntime runtime, Dictionary<string, string> variables)
    {
        if (folder is not null)
        {
            variables[Variable] = runtime.ShareWorkspace(Path.GetFullPath(folder));
        }
    }

    /// <summary>The folder to show to the code; null if the project has none at this site.</summary>
    /// <param name="dataOfTable">The dataset's digest from before the code's table was read; null if the code gets no table.</param>
    /// <exception cref="CodeException">It is blocked or full, or that table is out of date.</exception>
    public string? OpenFiles(string? dataOfTable)
    {
        using var scope = _gate.EnterScope();
        try
        {
            if (writer is null || workspace.Project.RequireScope().Workspace == 0)
            {
                return null;
            }

            workspace.RequireUnblocked();
            var record = workspace.Enter(writer);
            if (dataOfTable is not null && dataOfTable != record.Data)
            {
                throw new NoAnswerException("its table has changed while the job's code was starting; submit the job again");
            }

            _opened ??= (record.Id, record.Data);
            Require();
            return workspace.Folder.Files;
        }
        catch (NoAnswerException refusal)
        {
            throw new CodeException(refusal.Message, refusal.Message);
        }
    }

    /// <summary>The reason for which the code must end, as of a recent look; or null.</summary>
    public string? Objection()
    {
        using var scope = _gate.EnterScope();
        if (Stopwatch.GetTimestamp() >= _nextLook)
        {
            Look();
        }

        return _objection;
    }

    /// <summary>Looks now.</summary>
    /// <exception cref="NoAnswerException">The code must end.</exception>
    public void Require()
    {
        using var scope = _gate.EnterScope();
        Look();
        if (_objection is not null)
        {
            throw new NoAnswerException(_objection);
        }
    }

    private void Look()
    {
        long began = Stopwatch.GetTimestamp();
        try
        {
            _objection = _opened is { } opened ? ObjectionSince(opened.Id, opened.Data) : null;
        }
        catch (Exception e) when (e is NoAnswerException || Refusals.IsExpected(e))
        {
            _objection = e is NoAnswerException ? e.Message : "it cannot read the project's workspace or its data";
        }

        _nextLook = began + (RestFactor * (Stopwatch.GetTimestamp() - began));
    }

    private string? ObjectionSince(string id, string data)
    {
        if (workspace.Digest() != data || workspace.FindBlock(writer!.Code) is not null)
        {
            return Workspace.Blocked;
        }

        if (workspace.Current()?.Id != id)
        {
            return "its owner has emptied the project's workspace; prepare its files again in a new job";
        }

        return UntrustedFolder.SizeOf(workspace.Folder.Files) <= workspace.Project.RequireScope().Workspace ? null : Full;
    }
}
