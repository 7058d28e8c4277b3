using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Relay;

namespace DemoFl.Institution.Tests.Alliances;

/// <summary>An institution of a test, over all lives of its process.</summary>
internal sealed class Member(Func<InstitutionSettings> settings, Job job, LogBook log) : IInstitutionObserver, IAsyncDisposable
{
    private Institution? _institution;

    public EventLog<InstitutionEvent> Events { get; } = new();

    public EventLog<CoordinatorEvent> Coordinated { get; } = new();

    public EventLog<NodeEvent> NodeEvents { get; } = new();

    public Job Job => job;

    public Institution Institution => _institution!;

    /// <summary>Called before the coordinator's loop goes on.</summary>
    public Action<CoordinatorEvent>? Meanwhile { get; set; }

    /// <summary>Called before the node's loop goes on.</summary>
    public Action<NodeEvent>? AtNode { get; set; }

    public async Task<int> StartAsync()
    {
        _institution = await Institution.StartAsync(settings(), job, this, log.Configure, PatientClock.Shared);
        return _institution.Address.Port;
    }

    /// <summary>Ends it without a word, as a crash would.</summary>
    public async Task StopAsync()
    {
        if (_institution is not null)
        {
            await _institution.DisposeAsync();
            _institution = null;
        }
    }

    /// <summary>Of one that was stopped.</summary>
    public void LoseDisk() => Directory.Delete(settings().Folder, recursive: true);

    public Task<InstitutionEvent.RoundAgreed> AgreesOnAsync(ulong round) => Events.WhenAsync<InstitutionEvent.RoundAgreed>(e => e.Round.Value >= round);

    /// <summary>Every checkpoint that is kept, by name.</summary>
    public IReadOnlyDictionary<string, byte[]> Checkpoints() =>
        Directory.GetFiles(Path.Combine(settings().Folder, "checkpoints")).ToDictionary(f => Path.GetFileName(f)!, File.ReadAllBytes);

    public float[] Model() => Safetensors.Read(Institution.NewestCheckpoint!).Values;

    public void On(InstitutionEvent happened) => Events.Add(happened);

    public void On(CoordinatorEvent happened)
    {
        Coordinated.Add(happened);
        Meanwhile?.Invoke(happened);
    }

    public void On(RoundReport report)
    {
    }

    public void On(string node, NodeEvent happened)
    {
        NodeEvents.Add(happened);
        AtNode?.Invoke(happened);
    }

    public async ValueTask DisposeAsync() => await StopAsync();
}
