using System.Text.Json;
using DemoFl.Storage;
using DemoFl.Wire;

namespace DemoFl.Hosting.Nodes;

internal enum ApprovalState
{
    Pending,
    Approved,
    Denied,
}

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
    /// <exception cref="CliException">No such node requires approval.</exception>
    public static ApprovalStore[] In(string state, string? node)
    {
        var root = new DirectoryInfo(Path.Combine(state, Root));
        var names = (root.Exists ? root.GetDirectories() : []).Select(folder => folder.Name).Where(name => name == (node ?? name));
        return names.Order(StringComparer.Ordinal).Select(name => new ApprovalStore(state, name)).ToArray() is { Length: > 0 } stores
            ? stores
            : throw new CliException(
                $"There are no approvals in {Path.Combine(root.FullName, node ?? "")}. "
                    + "Start the node with --require-approval, and pass its --state or --keys here."
            );
    }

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
    public void Add(ApprovalRequest request)
    {
        var known = Requests();
        if (known.All(other => other.Id != request.Id))
        {
            Remove(known.Where(other => other.Job == request.Job).Concat(known.SkipLast(NodeReports.MaxHolds - 1)));
            Create();
            DurableFile.Write(PathOf(request, "json"), file =>
                JsonSerializer.Serialize(file, request, ApprovalJson.Default.ApprovalRequest)
            );
        }
    }

    public ApprovalState StateOf(ApprovalRequest request) =>
        File.Exists(PathOf(request, "denied")) ? ApprovalState.Denied
        : File.Exists(PathOf(request, "approved")) ? ApprovalState.Approved
        : ApprovalState.Pending;

    public void Decide(ApprovalRequest request, bool approves)
    {
        DurableFile.WriteShared(PathOf(request, approves ? "approved" : "denied"), _ => { });
        File.Delete(PathOf(request, approves ? "denied" : "approved"));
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
