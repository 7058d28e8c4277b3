using DemoFl.Consent;
using DemoFl.JobCode;

namespace DemoFl.Sites;

/// <summary>A project's workspace in one state folder, for the owner's commands and page.</summary>
/// <param name="Bytes">The size of its files, as the quota counts it; null if a part cannot be read.</param>
/// <param name="Columns">The names of its kept columns, one for each version; null if the list cannot be read.</param>
internal sealed record OwnedWorkspace(long? Bytes, string[]? Columns)
{
    public static OwnedWorkspace Read(string state, string project)
    {
        var folders = FoldersOf(state, project);
        long?[] sizes = Array.ConvertAll(folders, folder => UntrustedFolder.SizeOf(folder.Files));
        return new OwnedWorkspace(sizes.Contains(null) ? null : sizes.Sum(), ColumnsIn(folders));
    }

    /// <inheritdoc cref="WorkspaceFolder.Empty"/>
    public static void Empty(string state, string project) => Array.ForEach(FoldersOf(state, project), folder => folder.Empty());

    /// <summary>Its content and limits in words.</summary>
    public string Describe(ProjectScope scope)
    {
        string size = Bytes is { } bytes ? Reporting.Bytes.Show(bytes) : "an unknown size";
        string names = Columns is [_, ..] ? $" ({Prose.List(Columns.Distinct(), limit: 5)})" : "";
        string count = Columns is null ? "an unknown number" : $"{Columns.Length:N0}";
        return $"{size} of {Reporting.Bytes.Show(scope.Workspace)} in files, and {count} of {scope.KeptColumns:N0} kept columns{names}";
    }

    private static WorkspaceFolder[] FoldersOf(string state, string project) =>
        [.. WorkspaceFolder.AllIn(state).Where(folder => folder.Project == project)];

    /// <summary>A damaged record must not keep the owner from emptying the workspace.</summary>
    private static string[]? ColumnsIn(WorkspaceFolder[] folders)
    {
        try
        {
            return [.. folders.SelectMany(folder => folder.Read()?.Kept ?? []).SelectMany(call => call.Names)];
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            return null;
        }
    }
}
