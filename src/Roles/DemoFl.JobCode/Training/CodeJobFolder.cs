using DemoFl.Protocol;

namespace DemoFl.JobCode;

/// <summary>One job's folder in a <see cref="CodeStore"/>. The code can write only to the state folder in it. Thread-safe.</summary>
/// <param name="store">The dataset's store.</param>
/// <param name="node">The node's name.</param>
/// <param name="run">The run id, which a server could use again.</param>
/// <param name="codeHash">The code's hash.</param>
/// <param name="table">Identifies a handed-over table's terms, so that such a run gets no state with other columns; or empty.</param>
internal sealed class CodeJobFolder(CodeStore store, string node, RunId run, string codeHash, string table = "")
{
    private const string ResultName = "result";

    /// <summary>A file beside the folders, with the models whose state has been removed.</summary>
    private const string RemovedName = "removed";

    private const int RemovedModels = 1000;

    /// <summary>The number of jobs whose local tensors are kept, for a resumption or a job that continues them.</summary>
    private const int KeptJobs = 32;

    private readonly Lock _gate = new();
    private Hash256? _result;

    public string FullName { get; } = Path.Combine(store.JobsOf(node), $"{run}{table}-{codeHash}");

    /// <summary>Records the newest committed model, to which the job's local tensors belong.</summary>
    public void NoteResult(Hash256? model)
    {
        using var scope = _gate.EnterScope();
        if (model != _result && TryWrite(ResultName, [$"{model}"]))
        {
            _result = model;
        }
    }

    /// <summary>The state folder of the job that made a model with the same code; null if there is none, or it is empty.</summary>
    public string? StateOf(string model)
    {
        string[] makers = [.. store.JobFolders(node).Where(folder => folder != FullName && HasStateOf(folder, model))];
        if (Array.Find(makers, folder => folder.EndsWith(codeHash, StringComparison.Ordinal)) is { } same)
        {
            return Path.Combine(same, CodeSite.StateName);
        }

        if (makers is not [])
        {
            const string Text =
                "Another version of the code has trained this model, so any local tensors start from their initial values. "
                + "To keep them, the job needs the unchanged code.";
            DiagnosticSink.Report(TrainerCodes.LocalTensorsReset.Of(model, Text).ForOwner());
        }
        else if (!HasState(FullName) && RemovedBeside(FullName).Contains(model))
        {
            const string Text =
                "The state of the job that trained this model has been removed, so any local tensors start from their initial values. "
                + "A node keeps the state of a dataset's last 32 jobs, and that of a deleted job for at most seven days.";
            DiagnosticSink.Report(TrainerCodes.LocalTensorsReset.Of(model, Text).ForOwner());
        }

        return null;
    }

    /// <summary>Deletes the folders of the dataset's old jobs, except open ones.</summary>
    public void PruneOthers(IEnumerable<CodeJobFolder> open) =>
        Array.ForEach([.. store.JobFolders(node).Skip(KeptJobs).Except(open.Select(folder => folder.FullName))], Remove);

    /// <summary>Deletes a job's folder. A job that continues its model is then warned that the local tensors are gone.</summary>
    public static void Remove(string folder) => Remove(folder, CodeFolders.Remove);

    /// <inheritdoc cref="Remove(string)"/>
    public static void Remove(string folder, Action<string> delete)
    {
        string result = Path.Combine(folder, ResultName);
        string model = File.Exists(result) && HasState(folder) ? File.ReadAllText(result) : "";
        delete(folder);
        if (model is not "")
        {
            File.WriteAllLines(RemovedPath(folder), RemovedBeside(folder).Append(model).TakeLast(RemovedModels));
        }
    }

    public bool TryWrite(string name, string[] lines)
    {
        using var scope = _gate.EnterScope();
        try
        {
            File.WriteAllText(Path.Combine(FullName, name), string.Join('\n', lines));
            return true;
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            return false;
        }
    }

    private static bool HasStateOf(string folder, string model)
    {
        string result = Path.Combine(folder, ResultName);
        bool isResult = model is not "" && File.Exists(result) && File.ReadAllText(result) == model;
        return isResult && HasState(folder);
    }

    public static bool HasState(string folder)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries(Path.Combine(folder, CodeSite.StateName)).Any();
        }
        catch (Exception e) when (e is DirectoryNotFoundException or UnauthorizedAccessException)
        {
            // The code may have made its folder unreadable, which must not prevent its removal.
            return false;
        }
    }

    private static string RemovedPath(string folder) => Path.Combine(Path.GetDirectoryName(folder)!, RemovedName);

    private static string[] RemovedBeside(string folder) => File.Exists(RemovedPath(folder)) ? File.ReadAllLines(RemovedPath(folder)) : [];
}
