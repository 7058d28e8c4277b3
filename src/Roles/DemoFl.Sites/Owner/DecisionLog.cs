using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Consent;
using DemoFl.Privacy;

namespace DemoFl.Sites;

/// <summary>
/// Moves the owner's decisions into the node log. Only the node may write that log, and a command can decide while the node is stopped, so
/// each decision first waits in a file of its own. Thread-safe.
/// </summary>
internal sealed class DecisionLog : IAsyncDisposable
{
    private const string MadeExtension = ".json";
    private const string BegunExtension = ".begun";
    private const string Unconfirmed = "Its command was interrupted, so it may not have taken effect.";

    /// <summary>No command takes this long between the record of a decision and its confirmation.</summary>
    private static readonly TimeSpan Abandoned = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private readonly SiteSettings _host;
    private readonly OwnerRecord[] _records;
    private readonly ITimer _timer;

    /// <summary>Collects every second. The parties' node logs must be open.</summary>
    public DecisionLog(SiteSettings host)
    {
        _host = host;
        _records = host.Owner.OpenRecords();
        _timer = TimeProvider.System.CreateTimer(_ => Collect(), null, TimeSpan.Zero, TimeSpan.FromSeconds(1));
    }

    /// <summary>
    /// Makes a decision and its record one step. The record is durable before the decision is applied, and is deleted if that fails.
    /// </summary>
    /// <param name="state">The state folder. Without node logs in it, nothing is recorded.</param>
    /// <param name="decision">The record.</param>
    /// <param name="apply">Puts the decision into effect. It returns false or throws if it has changed nothing.</param>
    /// <returns>The result of <paramref name="apply"/>.</returns>
    /// <exception cref="IOException">The record cannot be written, and nothing is decided.</exception>
    public static bool Make(string state, OwnerDecision decision, Func<bool> apply)
    {
        if (!Directory.Exists(Path.Combine(state, OwnerFolder.Root)))
        {
            return apply();
        }

        string begun = Begin(FolderIn(state), decision);
        bool isApplied = false;
        try
        {
            isApplied = apply();
            return isApplied;
        }
        finally
        {
            if (isApplied)
            {
                Confirm(begun);
            }
            else
            {
                File.Delete(begun);
            }
        }
    }

    /// <summary>Records an event that has happened already.</summary>
    public static void Post(string state, OwnerDecision decision) => Make(state, decision, () => true);

    /// <summary>Logs this node's waiting decisions. One that cannot be logged keeps waiting.</summary>
    public void Collect()
    {
        using var scope = _gate.EnterScope();
        string folder = FolderIn(_host.Owner.State);
        Attempt(folder, () =>
        {
            string[] waiting = Directory.Exists(folder) ? Directory.GetFiles(folder) : [];
            foreach (string path in waiting.Where(IsDue).Order(StringComparer.Ordinal))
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

    private static string Begin(string folder, OwnerDecision decision)
    {
        string path = Path.Combine(folder, $"{decision.Time.UtcTicks}-{Guid.NewGuid():N}{BegunExtension}");
        try
        {
            Directory.CreateDirectory(folder);
            JsonLines.Replace(path, JsonSerializer.SerializeToUtf8Bytes(decision, DecisionJson.Default.OwnerDecision), isShared: true);
            return path;
        }
        catch (Exception e) when (RecordException.IsDenial(e))
        {
            string cause = $"its record for the node log cannot be written in {folder} ({MachineFailure.Reason(e)})";
            throw new IOException($"The decision was not made, because {cause}.", e);
        }
    }

    private static void Confirm(string begun)
    {
        try
        {
            File.Move(begun, Path.ChangeExtension(begun, MadeExtension));
        }
        catch (Exception e) when (RecordException.IsDenial(e))
        {
            // The decision holds, so the command must not fail. The node logs the record later, as after a crash.
        }
    }

    private static bool IsDue(string path) =>
        Path.GetExtension(path) switch
        {
            MadeExtension => true,
            BegunExtension => TimeProvider.System.GetUtcNow() - File.GetLastWriteTimeUtc(path) > Abandoned,
            _ => false,
        };

    private void Move(string path)
    {
        if (JsonLines.ReadWhole(path, DecisionJson.Default.OwnerDecision) is { } made && _host.Owns(made.Place))
        {
            string title = Path.GetExtension(path) == BegunExtension ? $"{made.Title.TrimEnd('.')}. {Unconfirmed}" : made.Title;
            var note = RecordNote.Decision(made.Id, title, made.Outcome, made.By, made.Note, made.Time);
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

/// <summary>A decision on a request of an <see cref="ConsentPlace"/>, or one of the <see cref="OwnerActions"/>.</summary>
internal sealed record OwnerDecision(string Place, string Id, string Title, string Outcome, string By, string Note, DateTimeOffset Time);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(OwnerDecision))]
internal sealed partial class DecisionJson : JsonSerializerContext;
