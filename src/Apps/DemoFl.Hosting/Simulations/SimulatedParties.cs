using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Learning.Direct;
using DemoFl.Node.Rounds;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Hosting.Simulations;

/// <summary>The parties of a simulation. Each is set up when a round first draws it.</summary>
internal sealed class SimulatedParties(PartyList list, PartySources sources, SimulationTerms terms, SpareVectors spares)
    : DirectParties,
        IPartyNames
{
    /// <summary>The most that the models of the trainers' simultaneous calls take together.</summary>
    private const long WaveBytes = 1L << 30;

    private readonly Dictionary<int, SimulatedParty> _admitted = [];

    public override int Count => list.Count;

    public override string? WithoutGradients => list.FirstWithTrainer;

    /// <summary>Called if a party's held-out rows may have trained the start model.</summary>
    public Action OnSeenRows { get; set; } = () => { };

    /// <summary>The names of the parties, for the ids in events.</summary>
    public static NodeNames NamesOf(JobValues job, RunOptions options)
    {
        var list = new Lazy<PartyList>(() => new PartyList(job, new LocalIdentities(job, options.Folder) { Parties = options.Parties }));
        return NodeNames.From(id => IndexOf(id) is { } party && party < job.Parties ? list.Value.NameOf(party) : null);
    }

    public override string NameOf(int party) => list.NameOf(party);

    string? IPartyNames.NameOf(NodeId party)
    {
        int index = IndexOf(party);
        return index >= 0 && index < Count && IdOf(index) == party ? NameOf(index) : null;
    }

    NodeId? IPartyNames.IdOf(string name) => list.IndexOf(name) is { } party ? IdOf(party) : null;

    public override int InDrawOrder(int position) => list.AtPosition(position);

    public override async Task AdmitAsync(IReadOnlyList<int> parties, CancellationToken cancellation)
    {
        int[] newcomers = [.. parties.Where(party => !_admitted.ContainsKey(party))];
        foreach (int party in newcomers)
        {
            _admitted[party] = new SimulatedParty(NameOf(party), sources.TrainerOf(party, terms.Run));
        }

        await ForEachAsync(
            newcomers,
            party => _admitted[party].JoinAsync(terms, sources.TasksOf(party), spares, cancellation),
            cancellation
        );
        if (Array.Exists(newcomers, party => _admitted[party].HasSeenHeldOutRows))
        {
            OnSeenRows();
        }
    }

    public override IPartySubject SubjectOf(int party, RoundOrder order) => _admitted[party].SubjectOf(order);

    /// <summary>Tables share the cores. Trainers decide themselves whether they take turns, so they are all called at once.</summary>
    public override async Task ForEachAsync(IReadOnlyList<int> parties, Func<int, Task> work, CancellationToken cancellation)
    {
        var hasTrainer = parties.ToLookup(party => list.SourceOf(party)?.Trainer is not null);
        if (hasTrainer.Contains(false))
        {
            await base.ForEachAsync([.. hasTrainer[false]], work, cancellation);
        }

        long perWave = WaveBytes / (sizeof(float) * Math.Max(1L, terms.Job.Dimension));
        foreach (int[] wave in hasTrainer[true].Chunk((int)Math.Max(1, perWave)))
        {
            await Task.WhenAll(sources.Together(() => Array.ConvertAll(wave, work.Invoke)));
        }
    }

    public override Decline? DeclineOf(int party, RoundOrder order, Exception failure)
    {
        const string What = "making the update";
        if (failure is not NoAnswerException)
        {
            string text = $"{What} of {order.InWords()} failed: {NodeCodes.DetailOf(failure)}";
            DiagnosticSink.Report(NodeCodes.AnswerFailed.Of(text).Within(NameOf(party)));
        }

        return BackgroundWork.Outward(What, failure, isPrivate: order.Noise is not null);
    }

    /// <summary>The figures behind these parties' last answers.</summary>
    public PartyFigures[] TakeFigures(int[] parties)
    {
        var figures = parties.Select(party => _admitted[party].TakeFigures());
        return [.. figures.OfType<PartyFigures>()];
    }
}
