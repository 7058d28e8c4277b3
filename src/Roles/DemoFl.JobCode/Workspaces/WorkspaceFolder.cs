using System.Text.Json;
using DemoFl.Coordinator.Storage;
using DemoFl.Privacy;
using DemoFl.Rounds.Functions;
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
    private const string RecordName = "workspace.json";
    private const string ColumnsName = "columns";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Held while a process reads, changes and writes any record.</summary>
    public static Lock Gate { get; } = new();

    public string FullName => Path.Combine(State, Root, Project, Node);

    public string Files => Path.Combine(FullName, "files");

    public bool HasFiles => Directory.Exists(Files) && Directory.EnumerateFileSystemEntries(Files).Any();

    private string Columns => Path.Combine(FullName, ColumnsName);

    private string RecordPath => Path.Combine(FullName, RecordName);

    /// <summary>Whether a file is the record of any node's workspace. Other programs have files of that name too.</summary>
    public static bool IsRecord(string path) =>
        Path.GetFileName(path) == RecordName && Directory.Exists(Path.Combine(Path.GetDirectoryName(path)!, ColumnsName));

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
    /// <exception cref="InvalidDataException">The record is damaged, or has an unknown format.</exception>
    public WorkspaceRecord? Read()
    {
        var record = JsonLines.ReadWhole(RecordPath, WorkspaceJson.Default.WorkspaceRecord);
        return record is null or { Version: WorkspaceRecord.Current }
            ? record
            : throw new InvalidDataException($"{RecordPath} has a later format version. Upgrade the node, or empty the workspace.");
    }

    /// <summary>Begins an empty workspace. Files without a record have an unknown origin, and are deleted.</summary>
    public void Begin()
    {
        Discard(jobs: []);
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

    /// <summary>
    /// Deletes the files, the columns, the record, and the folders of the project's training jobs, whose state may hold copies. Code that
    /// still runs keeps only folders that no later job sees.
    /// </summary>
    /// <exception cref="IOException">Something is left. The node tries again every hour.</exception>
    public void Empty()
    {
        var jobs = CodeStore.AllIn(State).SelectMany(store => store.JobFolders(Node));
        Discard([.. jobs.Where(job => Path.GetFileName(job).Contains($".{Project}", StringComparison.Ordinal))]);
    }

    /// <summary>The workspace moves last, so that the sweep still finds it after an interruption.</summary>
    private void Discard(string[] jobs)
    {
        List<string> moved = [];
        Array.ForEach(jobs, job => CodeJobFolder.Remove(job, MoveAside));
        if (Directory.Exists(FullName))
        {
            MoveAside(FullName);
        }

        moved.ForEach(UntrustedFolder.Delete);

        void MoveAside(string folder)
        {
            string removed = Path.Combine(PrivateFolder.Create(Path.Combine(State, Root, Removed)).FullName, $"{Guid.NewGuid():N}");
            Directory.Move(folder, removed);
            DurableFile.SyncDirectory(Path.GetDirectoryName(folder)!);
            moved.Add(removed);
        }
    }

    private static string[] FoldersIn(string folder) => Directory.Exists(folder) ? Directory.GetDirectories(folder) : [];
}
