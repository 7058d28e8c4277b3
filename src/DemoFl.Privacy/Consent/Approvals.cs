namespace DemoFl.Privacy;

/// <summary>
/// The requests and their owner's decisions in one place: a dataset, a node's jobs, or a state folder's rosters. It is the only access to
/// the three stored formats. Nothing is cached, because the owner decides in another process. A damaged request of a dataset or roster is
/// an <see cref="InvalidDataException"/>.
/// </summary>
internal sealed class Approvals
{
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

    /// <summary>A dataset's plans, cohorts, questions, readings and filters.</summary>
    /// <param name="disclosureLog">The path of the log, beside which they are stored.</param>
    /// <param name="arrived">Called when a request begins to wait for the owner.</param>
    public static Approvals OfDataset(string disclosureLog, Action<OwnerRequest>? arrived = null) =>
        new(new RequestFiles($"{disclosureLog}.requests"), new CohortFiles($"{disclosureLog}.cohorts"), arrived);

    /// <summary>A node's jobs, of which the newest are kept up to the capacity.</summary>
    public static Approvals OfJobs(string folder, int capacity, Action<OwnerRequest>? arrived = null) =>
        new(new JobRequestFiles(folder, capacity), cohorts: null, arrived);

    /// <summary>The versions of a roster that add members.</summary>
    public static Approvals OfRosters(string folder, Action<OwnerRequest>? arrived = null) =>
        new(new RequestFiles(Path.Combine(folder, "changes.requests")), cohorts: null, arrived);

    /// <summary>The requests of one <see cref="RequestKind"/>, oldest first.</summary>
    public IEnumerable<OwnerRequest> OfKind(string kind) => FilesOf(kind).All.Where(request => request.Kind == kind);

    /// <summary>The stored request with the same terms, for any version of the data; null if there is none.</summary>
    public OwnerRequest? Find(OwnerRequest request) => FilesOf(request.Kind).Find(request.Id);

    /// <summary>The state of a request other than a cohort. An unknown job is pending, and any other unknown request has null.</summary>
    public RequestState? StateOf(string id) => _files.StateOf(id);

    /// <summary>The owner's decision. A request that no earlier one covers is kept as pending, and announced.</summary>
    public RequestState Submit(OwnerRequest request)
    {
        var (state, isNew) = FilesOf(request.Kind).Submit(request);
        if (isNew)
        {
            _arrived?.Invoke(request);
        }

        return state;
    }

    /// <summary>Records the owner's decision on a stored request. <see cref="RequestState.Pending"/> revokes one.</summary>
    public void Decide(OwnerRequest request, RequestState state) => FilesOf(request.Kind).Decide(request, state);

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
        }
    }

    private IRequestFiles FilesOf(string kind) => kind == RequestKind.Cohort && _cohorts is not null ? _cohorts : _files;
}

/// <summary>One stored format of <see cref="Approvals"/>, whose members describe these.</summary>
internal interface IRequestFiles
{
    IEnumerable<OwnerRequest> All { get; }

    OwnerRequest? Find(string id);

    RequestState? StateOf(string id);

    (RequestState State, bool IsNew) Submit(OwnerRequest request);

    void Decide(OwnerRequest request, RequestState state);

    void Remove(OwnerRequest request);
}
