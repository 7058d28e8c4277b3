using DemoFl.Hosting.Nodes;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Node.Owner;
using DemoFl.Node.Rounds;
using DemoFl.Node.Standby;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Rounds.Functions;
using DemoFl.Sharing;
using DemoFl.Sites;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Consent.Tests.Histories;

/// <summary>
/// One life of a node that, at level strict, answers nothing without an approval. It is the real owner's side, called in the order of
/// <see cref="ServerSession"/> and <see cref="RoundTasks"/>, without a network and without the protocol's state machine.
/// </summary>
internal sealed class OwnedNode : INodeObserver, IAsyncDisposable
{
    public const string Name = "north";
    public const string Outsider = "outsider";
    public const string OtherDataset = "other";

    /// <summary>The age of exactly one person.</summary>
    public const int Oldest = 97;

    public static readonly string[] Sites = [Name, "east", "south", "west"];

    private static readonly Dictionary<string, IdentityKey> Keys = Sites
        .Append(Outsider)
        .ToDictionary(name => name, _ => IdentityKey.Create());

    private readonly DataOwner _owner;
    private readonly DatasetCatalog _datasets;
    private readonly PartyJobs _jobs;
    private readonly RunMemories _memories = new();
    private readonly OpenJobs _open;
    private readonly NodeOptions _idle;

    /// <summary>The version of the table that each trainer or handler has read.</summary>
    private readonly Dictionary<object, TableState> _read = new(ReferenceEqualityComparer.Instance);

    /// <summary>The options of the job that the node is in; null if it is in none.</summary>
    private NodeOptions? _joined;

    private OwnedNode(string folder, Step proposal, OwnerPolicy policy, TimeProvider clock)
    {
        var specs = new Dictionary<string, string> { [""] = $"{TableIn(folder)},test=0", [OtherDataset] = TableIn(folder, OtherDataset) };
        var data = new DataSettings(specs, new(), 1);
        var trust = new RosterTrust(
            Keys.Aggregate(Roster.Empty, (roster, key) => roster.With(new RosterEntry(key.Key, key.Value.PublicKey)))
        );
        _owner = new DataOwner(policy, folder);
        var host = new NodeHost([], Name, _owner, data, trust, this)
        {
            Stays = true,
            TrainsUnasked = true,
            RequiresApproval = !proposal.Has(Trait.Audited),
            Allowed = proposal.Has(Trait.Audited) ? ["table-one", "survival", "statistics"] : [],
            Floors = new() { MinKMin = 2, MinLeaders = 2 },
            Clock = clock,
            Messages = TextWriter.Null,
            OwnFunctions = _ => new Functions(proposal.Has(Trait.Rowless) ? 0 : ProjectModel.ReleasedRows),
            OwnMarks = MarksOf(proposal),
        };
        _datasets = new DatasetCatalog(data, _owner, [Name]);
        _jobs = new PartyJobs(host, _datasets, party: 0, NullLoggerFactory.Instance);
        _open = new OpenJobs(_jobs, _memories);
        _idle = new NodeOptions
        {
            Server = new Uri("http://server.example"),
            Name = Name,
            Key = Keys[Name],
            Trust = trust,
            Trainer = SpareJobs.Trainer,
        };
    }

    public bool IsInJob => _joined is not null;

    /// <summary>The reason for which the node stays out of the last job; null if it has joined, or has declined a round.</summary>
    public Holdup? Holdup { get; private set; }

    /// <summary>The reason for the last refusal.</summary>
    public string Refusal { get; private set; } = "";

    public static async Task<OwnedNode> StartAsync(string folder, Step proposal, OwnerPolicy policy, TimeProvider clock)
    {
        var node = new OwnedNode(folder, proposal, policy, clock);
        await node._datasets.OpenAsync(isForOneJob: false, NullLoggerFactory.Instance, CancellationToken.None);
        return node;
    }

    public static string TableIn(string folder, string name = Name) => Path.Combine(folder, $"{name}.csv");

    public static NodeId IdOf(string site) => new(Hash256.Of(Keys[site].PublicKey.Span));

    public static MarkedFunction[] MarksOf(Step proposal)
    {
        ParameterRule choice = new("side", ParameterKind.Choice) { Texts = ["left", "right"] };
        ParameterRule[] parameters = [proposal.Has(Trait.Free) ? new("threshold", ParameterKind.Numbers) : choice];
        var total = new MarkedFunction("total", false, 0) { Parameters = parameters, HasDeclarations = !proposal.Has(Trait.Unchecked) };
        return [total, new("rows", true, ProjectModel.ReleasedRows)];
    }

    public static CallValue ResultOf(string function, int rows = ProjectModel.ReleasedRows)
    {
        var column = new ValueColumn("value", ColumnKind.Number) { Numbers = new double[rows] };
        var numbers = new MapValue();
        for (int index = 0; index < ProjectModel.SummedNumbers; index++)
        {
            numbers.Items[$"n{index}"] = ArrayValue.Of(1.0);
        }

        return function == "rows" ? new TableValue(rows, [column]) : numbers;
    }

    /// <param name="job">The announced job.</param>
    /// <param name="table">The present version of the table.</param>
    public async Task JoinAsync(ServedJob job, TableState table)
    {
        _joined = null;
        Holdup = null;
        try
        {
            var options = _open.Equip(_idle, job.Offer);
            var terms = job.Offer.Terms;
            var atJoin = NodeGate.AtJoin(options, "server", default, job.Offer.Run, terms);
            if ((atJoin ?? NodeGate.Of(options).AsParty(terms.Facts())) is { } refusal)
            {
                throw new NodeRefusedException(refusal.Reason);
            }

            RequireApproval(job.Offer);
            if (terms.HasWeights)
            {
                await ((TableTrainer)options.Trainer).ReadAsync(terms, job.Offer.Run, _owner.LevelOf(job.Offer.Dataset)!.Value);
                Assert.Null(await options.Trainer.ObjectionAsync(terms, CancellationToken.None));
                _read.TryAdd(options.Trainer, table);
            }

            _joined = options;
        }
        catch (Exception e) when (e is NodeRefusedException or NoAnswerException)
        {
            Leave(job, e.Message, (e as NodeRefusedException)?.Holdup);
        }
    }

    /// <summary>Answers rounds until an answer depends on rows, and returns the version that it is from; null if none leaves.</summary>
    /// <param name="job">The job that the node is in.</param>
    /// <param name="table">The present version of the table.</param>
    /// <param name="leader">A leader's heads of disclosure logs, which no restore of this node changes.</param>
    public async Task<TableState?> AnswerAsync(ServedJob job, TableState table, OtherBooks leader)
    {
        TableState? read = null;
        try
        {
            while (job.NextRound() is var (order, content))
            {
                var (reader, answer) = await ComputeAsync(job, order, new Content(content, new PartyNode(_joined!)));
                bool hasRows = answer is not BlankAnswer && answer.Exemption is not (LogExemption.NoData or LogExemption.Rating);
                if (hasRows)
                {
                    _read.TryAdd(reader, table);
                }

                var permit = Permit.ForAnswer(NodeGate.Of(_joined!), order, leaders: null, answer);
                var own = new OwnAnswer(order, answer, new SpareVectors(), permit.Book);
                if (own.Book is { } head && leader.Exchange(head) is { } seen && own.RefusalAfter(seen) is { } stale)
                {
                    throw new NoAnswerException(stale);
                }

                job.Take(order, answer);
                read = hasRows ? _read[reader] : read;
                if (hasRows && !job.Step.Has(Trait.Whole))
                {
                    return read;
                }
            }

            Leave(job, "the job is over");
        }
        catch (NoAnswerException refusal)
        {
            Leave(job, refusal.Message);
        }

        return read;
    }

    /// <summary>Hears from the server that every job has ended.</summary>
    public void CloseJobs()
    {
        _joined = null;
        _jobs.Close((_, _) => true);
    }

    public void On(string node, NodeEvent happened) { }

    public async ValueTask DisposeAsync()
    {
        await _jobs.DisposeAsync();
        await _memories.DisposeAsync();
        _datasets.Dispose();
        _owner.Dispose();
    }

    private void RequireApproval(JobOffer offer)
    {
        while (true)
        {
            try
            {
                _jobs.RequireApproval(offer);
                return;
            }
            catch (UnreadTableException unread)
            {
                unread.Work!(CancellationToken.None);
            }
        }
    }

    private async Task<(object Reader, PartyAnswer Answer)> ComputeAsync(ServedJob job, RoundOrder order, Content content)
    {
        var options = _joined!;
        var gate = NodeGate.Of(options);
        if ((AnnouncedJob.Objection(job.Offer.Terms, order) ?? gate.Objection(order) ?? gate.AsParty(order, null)?.Reason) is { } objection)
        {
            throw new NoAnswerException(objection);
        }

        if (order is RoundSpec spec)
        {
            // The gate does not look into an update, so it is not encoded.
            await options.Trainer.TrainAsync(new float[spec.Training.Dimension], spec, CancellationToken.None);
            return (options.Trainer, new ExactAnswer([]));
        }

        bool trains = job.Offer.Terms.HasWeights;
        var handler = (trains ? ((TableTrainer)options.Trainer).Subjects : options.Subjects)[order.Handler()!];
        return handler.Objection(order) is { } unfit
            ? throw new NoAnswerException(unfit)
            : (trains ? options.Trainer : handler, await handler.AnswerAsync(order, content, CancellationToken.None));
    }

    private void Leave(ServedJob job, string reason, Holdup? holdup = null)
    {
        _joined = null;
        var wait = _jobs.TakeWait(job.Offer);
        Refusal = wait?.Message ?? reason;
        Holdup = wait?.Holdup ?? holdup;
        if (!job.HasBegun)
        {
            _open.Discard(job.Offer.Run);
        }
    }

    private sealed class Functions(int rows) : ISiteFunctions
    {
        public Task<CallValue?> CallAsync(
            string function,
            bool isReleased,
            MapValue arguments,
            MapValue? labels,
            CancellationToken cancellation
        ) => Task.FromResult<CallValue?>(ResultOf(function, rows));
    }

    private sealed record Content(ReadOnlyMemory<byte> Bytes, IPartyNode Node) : INodeContent
    {
        public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => Task.FromResult(Bytes);

        public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}
