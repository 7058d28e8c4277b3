using DemoFl.Analytics.Projects;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode;

/// <summary>
/// The rules of a project's workspace at one node. Nothing is cached, because the owner acts in another process. A refusal is a
/// <see cref="NoAnswerException"/>. Thread-safe.
/// </summary>
/// <param name="folder">The stored workspace.</param>
/// <param name="project">The owner's approval of the project.</param>
/// <param name="digest">Computes the digest of the dataset as it is now.</param>
internal sealed class Workspace(WorkspaceFolder folder, ProjectGrant project, Func<string> digest)
{
    public const string Blocked =
        "the project's workspace is blocked, because the data has changed or the approval of code that wrote there is withdrawn; "
        + "submit the job again, which asks its owner";

    public WorkspaceFolder Folder => folder;

    public ProjectGrant Project => project;

    private string Book => Path.GetFullPath(project.Place.Book);

    public string Digest() => digest();

    /// <summary>The record; null if the workspace is empty. It is emptied first if the project has since lost a column.</summary>
    public WorkspaceRecord? Current()
    {
        if (folder.Read() is not { } record)
        {
            return null;
        }

        var terms = project.RequireScope();
        if (record.Columns.Except(terms.Columns).Any())
        {
            folder.Empty();
            return null;
        }

        string book = Book;
        return (record.Book, record.Ends) == (book, terms.Ends) ? record : Refresh(book, terms.Ends);
    }

    /// <summary>The reasons for which the owner must accept or empty the workspace before it is read; null if there are none.</summary>
    /// <param name="awaitedCode">The hash of code that has to be approved anyway before the job runs, or empty.</param>
    public WorkspaceBlock? FindBlock(string awaitedCode = "")
    {
        if (Current() is not { } record)
        {
            return null;
        }

        string data = digest();
        var revoked = Array.FindAll(record.Writers, writer => writer.Code != awaitedCode && !IsApproved(writer));
        bool hasOldFiles = record.Data != data && folder.HasFiles;
        return hasOldFiles || revoked is not [] ? new WorkspaceBlock(record, hasOldFiles ? data : null, revoked) : null;
    }

    public void RequireUnblocked()
    {
        if (FindBlock() is not null)
        {
            throw new NoAnswerException(Blocked);
        }
    }

    /// <summary>Lifts exactly the block that the owner has approved.</summary>
    public void Accept(WorkspaceBlock block)
    {
        using var scope = WorkspaceFolder.Gate.EnterScope();
        if (folder.Read() is not { } record || (record.Id, record.Acceptances) != (block.Record.Id, block.Record.Acceptances))
        {
            return;
        }

        string data = block.NewData ?? record.Data;
        Store(record with { Data = data, Acceptances = record.Acceptances + 1, Writers = [.. record.Writers.Except(block.Revoked)] }, data);
    }

    /// <summary>Records code before it can write, and returns the record.</summary>
    /// <param name="writer">The code; null for a party's own functions.</param>
    public WorkspaceRecord Enter(WorkspaceWriter? writer)
    {
        using var scope = WorkspaceFolder.Gate.EnterScope();
        var terms = project.RequireScope();
        string data = digest();
        var record = Current();

        // Without files, another table leaves nothing that could be used.
        if (record is null || (record.Data != data && !folder.HasFiles))
        {
            folder.Begin();
            record = new WorkspaceRecord(WorkspaceRecord.Current, $"{Guid.NewGuid():N}", Book, terms.Ends, data, 0, [], [], []);
        }

        WorkspaceWriter[] writers = writer is null ? record.Writers : [.. record.Writers.Union([writer])];
        return Store(record with { Columns = [.. record.Columns.Union(terms.Columns)], Writers = writers }, data);
    }

    /// <summary>Returns if the project may keep these columns too.</summary>
    public void RequireRoomFor(KeptLayout layout, string version)
    {
        var names = layout.Columns.Select(column => column.Name);
        if (KeptFields.ObjectionToNames(ProjectRows.SchemaOf(project.Terms.Schema!), names) is { } objection)
        {
            throw new NoAnswerException(objection);
        }

        string data = digest();
        var others = (Current()?.Kept ?? []).Where(call => call.Data == data && call.Version != version);
        int left = Math.Max(0, project.RequireScope().KeptColumns - others.Sum(call => call.Names.Length));
        if (layout.Columns.Length > left)
        {
            throw new NoAnswerException(
                $"the project's max-kept-columns leaves {left:N0} at this site, and this needs {layout.Columns.Length:N0}; "
                    + "ask its owner to empty the workspace, or propose a higher limit"
            );
        }
    }

    /// <summary>Stores a call's columns. They exist only once the record lists them, and never change after that.</summary>
    /// <param name="call">Their version, their names and their table's digest.</param>
    /// <param name="columns">A value for each row of that table.</param>
    /// <param name="writer">See <see cref="Enter"/>.</param>
    public void Keep(KeptCall call, TableValue columns, WorkspaceWriter? writer)
    {
        using var scope = WorkspaceFolder.Gate.EnterScope();
        var record = Enter(writer);
        if (!Array.Exists(record.Kept, kept => kept.Version == call.Version))
        {
            RequireRoomFor(new KeptLayout(columns), call.Version);
            folder.WriteColumns(call.Version, columns);
            folder.Write(record with { Kept = [.. record.Kept, call] });
        }
    }

    /// <summary>The sweep finds the project by the disclosure log, which moves when the table is renamed.</summary>
    private WorkspaceRecord? Refresh(string book, DateOnly ends)
    {
        using var scope = WorkspaceFolder.Gate.EnterScope();
        if (folder.Read() is not { } record)
        {
            return null;
        }

        var refreshed = record with { Book = book, Ends = ends };
        folder.Write(refreshed);
        return refreshed;
    }

    private bool IsApproved(WorkspaceWriter writer) => new CodeStore(folder.State, writer.Dataset).ApprovesAny(writer.Code);

    /// <summary>Writes a record without the columns of other tables, which may have persons who have since withdrawn.</summary>
    private WorkspaceRecord Store(WorkspaceRecord record, string data)
    {
        var stored = record with { Kept = Array.FindAll(record.Kept, call => call.Data == data) };
        folder.Write(stored);
        folder.RemoveColumnsBeyond(stored);
        return stored;
    }
}
