using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.V1;

namespace DemoFl.Hosting.Projects;

/// <summary>A project as one owner's files have it, for the owner's commands and page, and for the node's report.</summary>
/// <param name="Approvals">The requests of its dataset.</param>
/// <param name="Request">Its stored request.</param>
/// <param name="Terms">The terms as they were proposed.</param>
internal sealed record OwnedProject(Approvals Approvals, OwnerRequest Request, ProjectTerms Terms)
{
    /// <summary>The note of the denial with which an owner ends a project.</summary>
    public const string EndNote = "The project is ended.";

    /// <summary>The terms that hold here.</summary>
    public ProjectScope Scope => Terms.Scope.Within(Request.Narrowed ?? Terms.Scope);

    /// <summary>Whether the owner's approval stands, also after the project's end.</summary>
    public bool IsApproved => Request.State == RequestState.Approved;

    /// <summary>Whether the owner has ended it, which is stored as a denial.</summary>
    public bool IsEnded => Request.State == RequestState.Denied && Approvals.NoteOf(Request) == EndNote;

    private string Book => Path.ChangeExtension(Approvals.Folder, extension: null);

    /// <summary>Null unless the request is for a project whose terms can be read.</summary>
    public static OwnedProject? Of(Approvals approvals, OwnerRequest? request) =>
        request is { Kind: RequestKind.Project } && ProjectTerms.Find(request.Terms) is { } terms ? new(approvals, request, terms) : null;

    public static OwnedProject? Find(Approvals approvals, string id) => Of(approvals, approvals.Find(id));

    public ProjectState StateAt(DateTimeOffset now) =>
        Request.State switch
        {
            _ when IsEnded || Scope.HasEndedAt(now) => ProjectState.Expired,
            RequestState.Approved => ProjectState.Approved,
            RequestState.Denied => ProjectState.Denied,
            _ => ProjectState.Pending,
        };

    /// <summary>Whether it is neither denied nor past its proposed end. An owner can move her own earlier end back.</summary>
    public bool IsOpenAt(DateTimeOffset now) => Request.State != RequestState.Denied && !Terms.Scope.HasEndedAt(now);

    /// <exception cref="InvalidDataException">The disclosure log is damaged.</exception>
    public ProjectCounts ReadUse() => File.Exists(Book) ? DisclosureLogFile.Read(Book).UseOf(Request.Id).Used : new ProjectCounts();

    /// <summary>The findings that have passed without the owner, oldest first.</summary>
    public AskedQuestion[] ReadFindings() =>
        [.. AskedQuestion.Read(Book).Where(asked => asked.Project == Request.Id && asked.Finding is not null)];
}
