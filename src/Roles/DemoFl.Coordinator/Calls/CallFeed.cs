using DemoFl.Coordinator.Definitions;
using DemoFl.Coordinator.Sessions;
using DemoFl.Coordinator.Storage;
using DemoFl.Functions;
using DemoFl.Rounds.Functions;

namespace DemoFl.Coordinator.Calls;

/// <summary>
/// Turns the calls at a <see cref="CallDesk"/> into the inputs of one turn's state machine, and the ends of their rounds into outcomes.
/// The coordinator's loop calls it, except where a member says otherwise.
/// </summary>
internal sealed class CallFeed(CallDesk desk, JobDescription job, SessionTable sessions)
{
    private readonly Hash256 _terms = CallBroadcast.TermsOf(job.Code?.Hash ?? "", job.Plan, job.Dataset, job.Runtime);

    /// <summary>The faults in the posed call's rounds, by the sites' names.</summary>
    private readonly Dictionary<string, string> _faults = [];

    /// <summary>The names of the open round's participants. Their sessions may be gone by its end.</summary>
    private OrderedDictionary<NodeId, string> _sites = [];
    private Action _wake = () => { };
    private PendingCall? _posed;
    private bool _isWithdrawn;
    private volatile ModelSnapshot? _content;
    private volatile AskedCall? _asked;

    /// <summary>The participants' sessions as the round began, which keep their versions after a connection has ended.</summary>
    private volatile Session[] _participants = [];

    /// <summary>The posed call as parties fetch it, or null. Any thread may read it.</summary>
    public ModelSnapshot? Content => _content;

    /// <summary>The call of the newest round, with the versions that its sites have stated, or null. Any thread may read it.</summary>
    public AskedCall? Asked => _asked is { } asked ? asked with { Versions = StatedVersions() } : null;

    public void Begin(ModelSnapshot state, Func<CoordinatorInput, ValueTask> post)
    {
        _wake = () => _ = post(new CoordinatorInput.Tick()).AsTask();
        desk.BeginTurn(StoredCall.In(state.Blob), job.IdleDeadline, _wake);
    }

    public void End() => desk.EndTurn(_wake);

    /// <summary>The input that the desk has for the machine now, or null.</summary>
    public CoordinatorInput? NextInput(CoordinatorMachine machine)
    {
        if (machine.Phase == CoordinatorPhase.AwaitingCall)
        {
            desk.HasItsSites();
        }

        if (!machine.AwaitsQuestion)
        {
            return WhilePosed(machine.View);
        }

        if (_posed is { } ended)
        {
            // A commit has answered its call already.
            desk.Complete(ended, _isWithdrawn ? new CallOutcome.Cancelled() : new CallOutcome.Failed(_faults.ToDictionary()));
        }

        _faults.Clear();
        _isWithdrawn = false;
        _asked = null;
        _posed = desk.Pose();
        _content = _posed is null ? null : new ModelSnapshot(CallBroadcast.Of(_terms, _posed.Call));
        if (_posed is not null)
        {
            return new CoordinatorInput.QuestionPosed(FunctionsRun.StepFor(_posed.Call, _content!.Hash));
        }

        return desk.IsClosing ? new CoordinatorInput.QuestionPosed(new NextStep.End(true, "closed by its driver")) : null;
    }

    public void On(CoordinatorEvent happened)
    {
        switch (happened)
        {
            case CoordinatorEvent.RoundStarted { Spec.Participants: var parties }:
                _sites = new(parties.Select(party => KeyValuePair.Create(party, sessions.Find(party)?.Credentials.Name ?? NameOf(party))));
                _participants = [.. parties.Select(party => sessions.Find(party)).OfType<Session>()];
                _asked = new AskedCall(_posed!.Call, _posed.Previous?.Link, [.. _sites.Values]);
                _posed.Computing = _asked.Sites;
                break;
            case CoordinatorEvent.Refused { Cause: DeclineCause.CallFailed } refused:
                _faults[NameOf(refused.Node)] = CallFault.Named(refused.Reason).Code;
                break;
        }
    }

    /// <summary>Answers the posed call. The round's work calls it once the state is durable.</summary>
    public void Committed(ModelSnapshot state) => desk.Committed(StoredCall.In(state.Blob));

    private SortedDictionary<string, SiteVersions> StatedVersions()
    {
        var versions = new SortedDictionary<string, SiteVersions>(StringComparer.Ordinal);
        foreach (var site in _participants.Where(site => site.Versions.Packages.Count > 0))
        {
            versions[site.Credentials.Name] = site.Versions;
        }

        return versions;
    }

    private string NameOf(NodeId party) => _sites.GetValueOrDefault(party) ?? $"{party}";

    private CoordinatorInput.QuestionWithdrawn? WhilePosed(CoordinatorView view)
    {
        if (_posed is null || _isWithdrawn)
        {
            return null;
        }

        // Between a roll call and its upload, a party that has its result counts as training again.
        var training = _sites.Where(site => view.Of(site.Key).Part == NodePart.Training).Select(site => site.Value);
        _posed.Computing = [.. training.Intersect(_posed.Computing)];
        _isWithdrawn = _posed.IsCancelled;
        return _isWithdrawn ? new CoordinatorInput.QuestionWithdrawn() : null;
    }
}
