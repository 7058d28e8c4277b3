using System.Text.Json;
using DemoFl.Privacy;
using DemoFl.Storage;
using DemoFl.Wire;

namespace DemoFl.Hosting.Nodes;

/// <summary>
/// One node's approval requests. The node writes <c>ID.json</c>; the owner's command adds an empty <c>ID.approved</c> or
/// <c>ID.denied</c>, which the node sees even if another user made it.
/// </summary>
/// <param name="State">The state folder.</param>
/// <param name="Node">The node's name.</param>
internal sealed record ApprovalStore(string State, string Node)
{
    private const string Root = "approvals";

    private string Folder => Path.Combine(State, Root, Node);

    /// <summary>The stores of one node, or of all nodes of a state folder.</summary>
    public static ApprovalStore[] In(string state, string? node)
    {
        var root = new DirectoryInfo(FolderOf(state, null));
        var names = (root.Exists ? root.GetDirectories() : []).Select(folder => folder.Name).Where(name => name == (node ?? name));
        return [.. names.Order(StringComparer.Ordinal).Select(name => new ApprovalStore(state, name))];
    }

    public static string FolderOf(string state, string? node) => Path.Combine(state, Root, node ?? "");

    public void Create() => Directory.CreateDirectory(Folder);

    /// <summary>The requests by job number. The node rewrites a damaged one when it next sees the job.</summary>
    public ApprovalRequest[] Requests() =>
        [
            .. (Directory.Exists(Folder) ? Directory.GetFiles(Folder, "*.json") : [])
                .Select(Read)
                .OfType<ApprovalRequest>()
                .OrderBy(r => r.Job),
        ];

    /// <summary>Stores a request. It replaces another announcement of the same job, whose approval lapses.</summary>
    /// <returns>Whether it is new.</returns>
    public bool Add(ApprovalRequest request)
    {
        var known = Requests();
        bool isNew = known.All(other => other.Id != request.Id);
        if (isNew)
        {
            Remove(known.Where(other => other.Job == request.Job).Concat(known.SkipLast(NodeReports.MaxHolds - 1)));
            Create();
            DurableFile.Write(PathOf(request, "json"), file =>
                JsonSerializer.Serialize(file, request, ApprovalJson.Default.ApprovalRequest)
            );
        }

        return isNew;
    }

    public RequestState StateOf(ApprovalRequest request) =>
        File.Exists(PathOf(request, "denied")) ? RequestState.Denied
        : File.Exists(PathOf(request, "approved")) ? RequestState.Approved
        : RequestState.Pending;

    public void Decide(ApprovalRequest request, RequestState state)
    {
        string decision = $"{state}".ToLowerInvariant();
        if (state != RequestState.Pending)
        {
            DurableFile.WriteShared(PathOf(request, decision), _ => { });
        }

        foreach (string other in ((string[])["approved", "denied"]).Where(other => other != decision))
        {
            File.Delete(PathOf(request, other));
        }
    }

    public void Remove(IEnumerable<ApprovalRequest> requests)
    {
        foreach (var request in requests)
        {
            Array.ForEach(["approved", "denied", "json"], extension => File.Delete(PathOf(request, extension)));
        }
    }

    private static ApprovalRequest? Read(string path)
    {
        try
        {
            var request = JsonSerializer.Deserialize(File.ReadAllText(path), ApprovalJson.Default.ApprovalRequest);
            return request?.Id == Path.GetFileNameWithoutExtension(path) ? request : null;
        }
        catch (Exception e) when (e is JsonException or FileNotFoundException)
        {
            return null;
        }
    }

    private string PathOf(ApprovalRequest request, string extension) => Path.Combine(Folder, $"{request.Id}.{extension}");
}
