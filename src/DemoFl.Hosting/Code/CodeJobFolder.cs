using DemoFl.Protocol;

namespace DemoFl.Hosting.Code;

/// <summary>One job's folder in a <see cref="CodeStore"/>. The code can write only to the state folder in it. Thread-safe.</summary>
internal sealed class CodeJobFolder(CodeStore store, string node, RunId run, string codeHash)
{
    private const string ResultName = "result";

    /// <summary>The number of jobs whose local tensors are kept, for a resumption or a job that continues them.</summary>
    private const int KeptJobs = 32;

    private readonly Lock _gate = new();
    private Hash256? _result;

    public string FullName { get; } = Path.Combine(store.JobsOf(node), $"{run}-{codeHash}");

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

        return null;
    }

    /// <summary>Deletes the folders of the dataset's old jobs, except open ones.</summary>
    public void PruneOthers(IEnumerable<CodeJobFolder> open) =>
        Array.ForEach([.. store.JobFolders(node).Skip(KeptJobs).Except(open.Select(folder => folder.FullName))], CodeSite.Remove);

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
        var state = new DirectoryInfo(Path.Combine(folder, CodeSite.StateName));
        bool isResult = model is not "" && File.Exists(result) && File.ReadAllText(result) == model;
        return isResult && state.Exists && state.EnumerateFileSystemInfos().Any();
    }
}
