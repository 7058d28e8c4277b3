using DemoFl.Learning;

namespace DemoFl.Sites;

/// <summary>Reads a node's disclosure logs at its start, every ten seconds and at its end, to notice a loss between jobs.</summary>
internal sealed class DisclosureLogWatch : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly DataSettings _settings;
    private readonly DataOwner _owner;
    private readonly IReadOnlyList<string> _parties;
    private readonly Timer _timer;

    /// <summary>Includes the places of data that has since been removed, or to which a dataset's link no longer leads.</summary>
    private readonly HashSet<DisclosureLogPlace> _seen = [];

    public DisclosureLogWatch(DataSettings settings, DataOwner owner, IReadOnlyList<string> parties)
    {
        _settings = settings;
        _owner = owner;
        _parties = parties;
        Check();
        _timer = new Timer(_ => Check(), null, Interval, Interval);
    }

    public void Dispose()
    {
        _timer.Dispose();
        Check();
    }

    private static void Try(Action check)
    {
        try
        {
            check();
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // The dataset is being replaced. A job that needs it reports that.
        }
    }

    private void Check()
    {
        using var scope = _gate.EnterScope();
        HashSet<DisclosureLogPlace> offered = [];
        foreach (string dataset in _settings.Specs.Keys)
        {
            Try(() => FindLogs(dataset, offered));
        }

        _seen.UnionWith(offered);
        foreach (var place in _seen)
        {
            Try(() => Check(place, offered.Contains(place)));
        }
    }

    /// <summary>A trainer's log has one place, and is checked at once.</summary>
    private void FindLogs(string dataset, HashSet<DisclosureLogPlace> offered)
    {
        var source = _settings.SourceFor(_owner, dataset);
        foreach (var (index, party) in _parties.Index())
        {
            if (source is null)
            {
                DisclosureLogPlace.Check(_owner.TrainerBookOf(party, dataset));
            }
            else if (source.LogPlaceOf(index) is { } place)
            {
                offered.Add(place);
            }
        }
    }

    private void Check(DisclosureLogPlace place, bool isOffered)
    {
        if ((!isOffered || place.IsLostFromReadOnlyFolder) && place.Rescue())
        {
            _owner.Notifier?.Say(place.RescueNotice);
        }

        place.Check();
    }
}
