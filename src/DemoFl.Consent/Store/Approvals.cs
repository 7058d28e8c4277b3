using System.Text;
using DemoFl.Storage;

namespace DemoFl.Consent;

/// <summary>
/// The requests and their owner's decisions in one place: a dataset, a node's jobs, or a state folder's rosters. It is the only access to
/// the three stored formats. Nothing is cached, because the owner decides in another process. A damaged request of a dataset or roster is
/// an <see cref="InvalidDataException"/>.
/// </summary>
internal sealed class Approvals
{
    private const string NoteExtension = ".note";
    private const string ShownExtension = ".shown";
    private const string WithdrawnExtension = ".withdrawn";

    private readonly IRequestFiles _files;
    private readonly CohortFiles? _cohorts;
    private readonly Action<OwnerRequest>? _arrived;

    private Approvals(IRequestFiles files, CohortFiles? cohorts, Action<OwnerRequest>? arrived)
    {
        _files = files;
        _cohorts = cohorts;
        _arrived = arrived;
    }

    /// <summary>All requests, oldest first.</summary>
    public IEnumerable<OwnerRequest> All => (_cohorts?.All ?? []).Concat(_files.All).OrderBy(request => request.Time);

    /// <summary>The folder of all requests but cohorts.</summary>
    public string Folder => _files.Folder;

    /// <summary>The newest requests of a node that were approved when their jobs ended. They are kept only for comparison.</summary>
    public Approvals Ended => OfJobs(Path.Combine(Folder, "ended"), capacity: 32);

    /// <summary>A dataset's plans, cohorts, questions, readings and filters.</summary>
    /// <param name="disclosureLog">The path of the log, beside which they are stored.</param>
    /// <param name="arrived">Called when a request begins to wait for the owner.</param>
    public static Approvals OfDataset(string disclosureLog, Action<OwnerRequest>? arrived = null) =>
        new(new RequestFiles($"{disclosureLog}.requests"), new CohortFiles($"{disclosureLog}.cohorts"), arrived);

    /// <summary>A node's jobs, of which the newest are kept up to the capacity.</summary>
    public static Approvals OfJobs(string folder, int capacity, Action<OwnerRequest>? arrived = null) =>
        new(new JobRequestFiles(folder, capacity), cohorts: null, arrived);

    /// <summary>The versions of jobs' code for one dataset.</summary>
    public static Approvals OfCode(string folder, Action<OwnerRequest>? arrived) =>
        new(new RequestFiles(Path.Combine(folder, "requests")), cohorts: null, arrived);

    /// <summary>The versions of a roster that add members.</summary>
    public static Approvals OfRosters(string folder, Action<OwnerRequest>? arrived = null) =>
        new(new RequestFiles(Path.Combine(folder, "changes.requests")), cohorts: null, arrived);

    /// <summary>The plans or versions of code in a <see cref="Folder"/>.</summary>
    public static Approvals InFolder(string folder) => new(new RequestFiles(folder), cohorts: null, arrived: null);

    /// <summary>The requests of one <see cref="RequestKind"/>, oldest first.</summary>
    public IEnumerable<OwnerRequest> OfKind(string kind) => FilesOf(kind).All.Where(request => request.Kind == kind);

    /// <summary>The stored request with the same terms, for any version of the data; null if there is none.</summary>
    public OwnerRequest? Find(OwnerRequest request) => FilesOf(request.Kind).Find(request.Id);

    /// <summary>The stored request with this ID, unless it is a cohort; null if there is none.</summary>
    public OwnerRequest? Find(string id) => _files.Find(id);

    /// <summary>The state of a request. An unknown job is pending, and any other unknown request has null.</summary>
    public RequestState? StateOf(string id) => _files.StateOf(id) ?? _cohorts?.Find(id)?.State;

    /// <summary>The owner's decision. A request that no earlier one covers is kept as pending, and announced.</summary>
    public RequestState Submit(OwnerRequest request)
    {
        if (IsWithdrawn(request))
        {
            // Another analyst may be asking now, for another purpose.
            FilesOf(request.Kind).Remove(request);
            WriteBeside(request, WithdrawnExtension, "");
        }

        var (state, isNew) = FilesOf(request.Kind).Submit(request);
        if (isNew)
        {
            _arrived?.Invoke(Find(request) ?? request);
        }

        return state;
    }

    /// <summary>Records the owner's decision on a stored request. <see cref="RequestState.Pending"/> revokes one.</summary>
    /// <param name="request">The request as the owner saw it.</param>
    /// <param name="state">The decision.</param>
    /// <param name="note">The <see cref="DenialNote"/> of a denial, or empty.</param>
    /// <returns>False, and nothing is decided, if the request has since changed or gone.</returns>
    /// <exception cref="FormatException">The note cannot be sent.</exception>
    public bool Decide(OwnerRequest request, RequestState state, string note = "")
    {
        if (DenialNote.ObjectionTo(note) is { } objection)
        {
            throw new FormatException(objection);
        }

        if (Find(request) is null)
        {
            return false;
        }

        // Only deletions follow the decision, so that a full disk cannot fail one that has taken effect.
        string earlierNote = NoteOf(request);
        bool isDecided = false;
        try
        {
            WriteBeside(request, NoteExtension, state == RequestState.Denied ? note.Trim() : earlierNote);
            isDecided = FilesOf(request.Kind).Decide(request, state);
        }
        finally
        {
            if (!isDecided)
            {
                WriteBeside(request, NoteExtension, earlierNote);
            }
        }

        if (!isDecided)
        {
            return false;
        }

        if (state != RequestState.Denied)
        {
            WriteBeside(request, NoteExtension, "");
        }

        WriteBeside(request, ShownExtension, "");
        WriteBeside(request, WithdrawnExtension, "");
        return true;
    }

    /// <summary>Stores a plan as approved by its project, unless the owner has denied it. The owner is not told.</summary>
    public void Pass(OwnerRequest plan) => new RequestFiles(Folder).Pass(plan);

    /// <summary>Sets the scope of a project at this site. The proposed terms stay its outer bound.</summary>
    /// <returns>False, and nothing is changed, if the request has since gone.</returns>
    public bool Narrow(OwnerRequest project, ProjectScope scope) =>
        new RequestFiles(Folder).Change(project, found => found with { Narrowed = scope });

    /// <summary>Marks a pending request as one that no job waits for, until it is submitted again or decided.</summary>
    /// <returns>The request; null if it is not pending, or was withdrawn already.</returns>
    public OwnerRequest? Withdraw(string id)
    {
        if (_files.Find(id) is not { State: RequestState.Pending } request || IsWithdrawn(request))
        {
            return null;
        }

        WriteBeside(request, WithdrawnExtension, request.Digest);
        return request;
    }

    /// <summary>Whether the stored request with these terms is withdrawn.</summary>
    public bool IsWithdrawn(OwnerRequest request) =>
        File.Exists(PathBeside(request, WithdrawnExtension))
        && Find(request) is { State: RequestState.Pending } stored
        && ReadBeside(request, WithdrawnExtension) == stored.Digest;

    /// <summary>The note of a denied request, or empty.</summary>
    public string NoteOf(OwnerRequest request) => ReadBeside(request, NoteExtension);

    /// <summary>Remembers the version that the owner has read, until they decide. An ID alone does not name a version.</summary>
    public void MarkShown(OwnerRequest request)
    {
        try
        {
            WriteBeside(request, ShownExtension, request.Digest);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A user who cannot write here cannot decide either.
        }
    }

    /// <summary>Whether the owner has last read another version of a request, and has not decided since.</summary>
    public bool HasChangedSinceShown(OwnerRequest request) =>
        ReadBeside(request, ShownExtension) is not "" and var shown && shown != request.Digest;

    /// <summary>Makes every approved request pending again.</summary>
    public void RevokeAll()
    {
        // Cohorts come first and by themselves, so that a damaged request of another kind cannot keep them approved.
        foreach (var request in (_cohorts?.All ?? []).Concat(_files.All).Where(request => request.State == RequestState.Approved))
        {
            Decide(request, RequestState.Pending);
        }
    }

    /// <summary>Deletes requests with their decisions.</summary>
    public void RemoveAll(Func<OwnerRequest, bool> isObsolete)
    {
        foreach (var request in All.Where(isObsolete))
        {
            FilesOf(request.Kind).Remove(request);
            WriteBeside(request, NoteExtension, "");
            WriteBeside(request, ShownExtension, "");
        }
    }

    private string ReadBeside(OwnerRequest request, string extension)
    {
        try
        {
            return File.ReadAllText(PathBeside(request, extension));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <summary>An empty text removes the file.</summary>
    private void WriteBeside(OwnerRequest request, string extension, string text)
    {
        if (text is "")
        {
            File.Delete(PathBeside(request, extension));
        }
        else if (text != ReadBeside(request, extension))
        {
            DurableFile.WriteShared(PathBeside(request, extension), file => file.Write(Encoding.UTF8.GetBytes(text)));
        }
    }

    private string PathBeside(OwnerRequest request, string extension) => Path.Combine(FilesOf(request.Kind).Folder, request.Id + extension);

    private IRequestFiles FilesOf(string kind) => kind == RequestKind.Cohort && _cohorts is not null ? _cohorts : _files;
}

/// <summary>One stored format of <see cref="Approvals"/>, whose members describe these.</summary>
internal interface IRequestFiles
{
    string Folder { get; }

    IEnumerable<OwnerRequest> All { get; }

    OwnerRequest? Find(string id);

    RequestState? StateOf(string id);

    (RequestState State, bool IsNew) Submit(OwnerRequest request);

    bool Decide(OwnerRequest request, RequestState state);

    void Remove(OwnerRequest request);
}
