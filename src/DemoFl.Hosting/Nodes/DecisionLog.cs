using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Node.Owner;
using DemoFl.Privacy;

namespace DemoFl.Hosting.Nodes;

/// <summary>
/// Moves the owner's decisions into the node log. Only the node may write that log, and a command can decide while the node is stopped, so
/// each decision first waits in a file of its own. Thread-safe.
/// </summary>
internal sealed class DecisionLog : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly NodeHost _host;
    private readonly OwnerRecord[] _records;
    private readonly ITimer _timer;

    /// <summary>Collects every second. The parties' node logs must be open.</summary>
    public DecisionLog(NodeHost host)
    {
        _host = host;
        _records = host.Owner.OpenRecords();
        _timer = TimeProvider.System.CreateTimer(_ => Collect(), null, TimeSpan.Zero, TimeSpan.FromSeconds(1));
    }

    /// <summary>Leaves a decision for the node, if the state folder has node logs.</summary>
    public static void Post(string state, OwnerDecision decision)
    {
        if (Directory.Exists(Path.Combine(state, OwnerFolder.Root)))
        {
            Directory.CreateDirectory(FolderIn(state));
            string path = Path.Combine(FolderIn(state), $"{decision.Time.UtcTicks}-{Guid.NewGuid():N}.json");
            JsonLines.Replace(path, JsonSerializer.SerializeToUtf8Bytes(decision, DecisionJson.Default.OwnerDecision), isShared: true);
        }
    }

    /// <summary>Logs this node's waiting decisions. One that cannot be logged keeps waiting.</summary>
    public void Collect()
    {
        using var scope = _gate.EnterScope();
        string folder = FolderIn(_host.Owner.State);
        Attempt(folder, () =>
        {
            string[] waiting = Directory.Exists(folder) ? Directory.GetFiles(folder, "*.json") : [];
            foreach (string path in waiting.Order(StringComparer.Ordinal))
            {
                Attempt(path, () => Move(path));
            }
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync();
        Collect();
    }

    private static string FolderIn(string state) => Path.Combine(state, "decisions");

    private void Move(string path)
    {
        if (JsonLines.ReadWhole(path, DecisionJson.Default.OwnerDecision) is { } made && _host.Owns(made.Place))
        {
            var note = RecordNote.Decision(made.Id, made.Title, made.Outcome, made.By, made.Note, made.Time);
            Array.ForEach(_records, record => record.Require(note));
            File.Delete(path);
        }
    }

    private static void Attempt(string path, Action work)
    {
        try
        {
            work();
        }
        catch (FileNotFoundException)
        {
            // Another node of the state folder has collected its own.
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            DiagnosticSink.Report(NodeCodes.DecisionNotLogged.Of(path, $"The node cannot log a decision yet: {Refusals.Line(e)}"));
        }
    }
}

/// <summary>A decision on a request of an <see cref="ApprovalPlace"/>, or one of the <see cref="OwnerActions"/>.</summary>
internal sealed record OwnerDecision(string Place, string Id, string Title, string Outcome, string By, string Note, DateTimeOffset Time);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(OwnerDecision))]
internal sealed partial class DecisionJson : JsonSerializerContext;
