using System.Text.Json;
using DemoFl.Coordinator.Storage;
using DemoFl.Functions;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>
/// One project's files and kept columns at one node. Only <see cref="Files"/> is ever shown to code. The owner empties the folder from
/// another process, by renaming it, so no write here creates a missing folder.
/// </summary>
/// <param name="State">The state folder.</param>
/// <param name="Project">The ID of the project's request.</param>
/// <param name="Node">The node's name.</param>
internal sealed record WorkspaceFolder(string State, string Project, string Node)
{
    private const string Root = "workspaces";
    private const string Removed = "removed";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Held while a process reads, changes and writes any record.</summary>
    public static Lock Gate { get; } = new();

    public string FullName => Path.Combine(State, Root, Project, Node);

    public string Files => Path.Combine(FullName, "files");

    public bool HasFiles => Directory.Exists(Files) && Directory.EnumerateFileSystemEntries(Files).Any();

    private string Columns => Path.Combine(FullName, "columns");

    private string RecordPath => Path.Combine(FullName, "workspace.json");

    public static IEnumerable<WorkspaceFolder> AllIn(string state)
    {
        var projects = FoldersIn(Path.Combine(state, Root)).Where(folder => Path.GetFileName(folder) != Removed);
        return from project in projects
            from node in FoldersIn(project)
            select new WorkspaceFolder(state, Path.GetFileName(project), Path.GetFileName(node));
    }

    /// <summary>Deletes what an interrupted <see cref="Empty"/> has left.</summary>
    public static void RemoveLeftovers(string state) =>
        Array.ForEach(FoldersIn(Path.Combine(state, Root, Removed)), UntrustedFolder.Delete);

    /// <summary>Null if the workspace is empty.</summary>
    /// <exception cref="InvalidDataException">The record is damaged, or of a later release.</exception>
    public WorkspaceRecord? Read()
    {
        var record = JsonLines.ReadWhole(RecordPath, WorkspaceJson.Default.WorkspaceRecord);
        return record is null or { Version: WorkspaceRecord.Current }
            ? record
            : throw new InvalidDataException($"{RecordPath} is of a later release. Upgrade the node, or empty the workspace.");
    }

    /// <summary>Begins an empty workspace. Files without a record have an unknown origin, and are deleted.</summary>
    public void Begin()
    {
        Empty();
        PrivateFolder.Create(FullName);
        Directory.CreateDirectory(Files);
        Directory.CreateDirectory(Columns);
    }

    public void Write(WorkspaceRecord record) =>
        JsonLines.Replace(RecordPath, JsonSerializer.SerializeToUtf8Bytes(record, WorkspaceJson.Default.WorkspaceRecord), isShared: true);

    public void WriteColumns(string version, TableValue columns) =>
        DurableFile.Write(Path.Combine(Columns, version), file => ValueFormat.Write(file, columns), Private);

    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public TableValue ReadColumns(string version) =>
        CallValue.As<TableValue>(ValueReader.ReadFile(Path.Combine(Columns, version), long.MaxValue));

    /// <summary>Deletes the columns that a record does not list, such as those that a killed node has left.</summary>
    public void RemoveColumnsBeyond(WorkspaceRecord record)
    {
        var listed = record.Kept.Select(call => Path.Combine(Columns, call.Version));
        Array.ForEach([.. Directory.GetFiles(Columns).Except(listed)], File.Delete);
    }

    /// <summary>Deletes the files, the columns and the record. Code that still runs keeps only a folder that no later job sees.</summary>
    /// <exception cref="IOException">Something is left. The node tries again every hour.</exception>
    public void Empty()
    {
        if (!Directory.Exists(FullName))
        {
            return;
        }

        string removed = Path.Combine(PrivateFolder.Create(Path.Combine(State, Root, Removed)).FullName, $"{Guid.NewGuid():N}");
        Directory.Move(FullName, removed);
        DurableFile.SyncDirectory(Path.GetDirectoryName(FullName)!);
        UntrustedFolder.Delete(removed);
    }

    private static string[] FoldersIn(string folder) => Directory.Exists(folder) ? Directory.GetDirectories(folder) : [];
}
