using System.Security.Cryptography;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Node.Sealing;
using DemoFl.Sharing;

namespace DemoFl.Node.Rounds;

/// <summary>
/// What a node holds for one round: its own update, the vectors it keeps for others, and the work under way. Work that outlives the round still
/// writes here and not into the next one; when the last of it has ended, the bytes are cleared.
/// </summary>
internal sealed class OpenRound(RoundOrder spec, SpareVectors spares) : IAsyncDisposable
{
    private LeaderNoise? _noise = LeaderNoise.For(spec);
    private readonly CancellationTokenSource _closed = new();
    private HashSet<NodeId>? _participants;
    private Dictionary<NodeId, VectorAssembly> _assemblies = [];
    private Dictionary<(NodeId Party, Nonce Nonce), MaskSeed> _masks = [];
    private readonly Dictionary<NodeId, Nonce> _resealed = [];
    private readonly List<KeeperDelivery> _deliveries = [];
    private readonly List<Task> _work = [];
    private MaskSum? _sum;
    private MaskSeed? _lockKey;

    public RoundOrder Spec => spec;

    /// <summary>Cancelled when the round closes.</summary>
    public CancellationToken Closed => _closed.Token;

    /// <summary>A leader's sum.</summary>
    public MaskSum Masks => _sum ??= new MaskSum(spec, spares, _noise, Closed);

    /// <summary>The key t_j of this leader's locked sum.</summary>
    public MaskSeed LockKey => _lockKey ??= NodeChannels.Taken(RandomNumberGenerator.GetBytes(MaskSeed.Size));

    /// <summary>The end of the upload of a locked sum that is not folded.</summary>
    public Task LockedUpload { get; set; } = Task.CompletedTask;

    /// <summary>Whether that upload has succeeded. A later connection may reach a server that lacks it.</summary>
    public bool IsLockedUploaded { get; set; }

    /// <summary>What other leaders have said to this one where all compute together.</summary>
    public LeaderInbox LeaderInbox { get; } = new();

    /// <summary>What this party has to say, once it has.</summary>
    public OwnAnswer? Answer { get; set; }

    /// <summary>The gate's verdict on <see cref="Answer"/>, and set before it.</summary>
    public Permit? Permit { get; set; }

    /// <summary>Completes when the answer may leave. A trained update is spent from then on.</summary>
    public TaskCompletionSource Submitted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The end of masking it.</summary>
    public Task Masking { get; set; } = Task.CompletedTask;

    /// <summary>This party's masked update; null before it is masked, or where it could not be.</summary>
    public PreparedUpdate? Update { get; set; }

    /// <summary>Rotating: what goes to the keeper of this party's vector, once that is on its way.</summary>
    public KeeperDelivery? Delivery { get; private set; }

    /// <summary>Rotating: the end of the last delivery's first transfer, behind which the vector is masked for good.</summary>
    public Task Handed { get; set; } = Task.CompletedTask;

    /// <summary>Another delivery takes the place of the one before, which is given up.</summary>
    public KeeperDelivery Replace(KeeperDelivery delivery)
    {
        Delivery?.GiveUp();
        _deliveries.Add(delivery);
        return Delivery = delivery;
    }

    public void Add(Task work) => _work.Add(work);

    /// <summary>Where a party's vector comes together; null for who has none to send in this round.</summary>
    public VectorAssembly? AssemblyOf(NodeId party)
    {
        if (!_assemblies.TryGetValue(party, out var assembly) && spec.Delivery.ToLeaders && (_participants ??= [.. spec.Participants]).Contains(party))
        {
            _assemblies[party] = assembly = new VectorAssembly(spec);
        }

        return assembly;
    }

    /// <summary>Keeps the seed of a party's mask, as derived when the party announced it.</summary>
    public void Hold(NodeId party, Nonce nonce, MaskSeed seed)
    {
        if (!_masks.TryAdd((party, nonce), seed))
        {
            seed.Dispose();
        }
        else if (!spec.LocksSums && !StreamedSum.Serves(spec))
        {
            _work.Add(Masks.BeginAsync(seed));
        }
    }

    /// <summary>
    /// Notes that a party has resealed to this node, and keeps the seed if there is one. A party does so once: the same again changes nothing, and
    /// another nonce is refused.
    /// </summary>
    public bool TryReseal(NodeId party, Nonce nonce, ReadOnlySpan<byte> seed)
    {
        if (!(_participants ??= [.. spec.Participants]).Contains(party) || (!_resealed.TryAdd(party, nonce) && _resealed[party] != nonce))
        {
            return false;
        }

        if (!seed.IsEmpty && !_masks.ContainsKey((party, nonce)))
        {
            Hold(party, nonce, new MaskSeed(seed));
        }

        return true;
    }

    /// <summary>The seed held for a party; cleared when the round closes.</summary>
    public MaskSeed MaskOf(NodeId party, Nonce nonce) => _masks[(party, nonce)];

    /// <summary>Looks up the seeds of a sum. Called from the node's loop.</summary>
    public SumSeeds SeedsOf(SumTerms terms)
    {
        var added = terms.Added.Select(term => _masks[term]);
        var subtracted = terms.Subtracted.Select(term => _masks[term]);
        return new SumSeeds(
            [.. terms.Lock > 0 ? added.Append(LockKey) : added],
            [.. terms.Lock < 0 ? subtracted.Append(LockKey) : subtracted],
            terms.CompletesLocked ? null : _noise);
    }

    /// <summary>
    /// What a leader holds of others, for a later connection of the process; the work under way is cancelled and the node's own update cleared.
    /// </summary>
    public async Task<OpenRound> HandOnAsync()
    {
        await _closed.CancelAsync();
        await Task.WhenAll(_work);
        var next = new OpenRound(spec, spares) { _assemblies = _assemblies, _masks = _masks, _noise = _noise, _lockKey = _lockKey };
        (_assemblies, _masks, _noise, _lockKey) = ([], [], null, null);
        await DisposeAsync();
        return next;
    }

    /// <summary>Cancels the work, waits for it, clears the bytes.</summary>
    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        await Task.WhenAll(_work);
        Update?.Clear();
        _sum?.Clear();
        _noise?.Clear();
        _lockKey?.Dispose();
        foreach (var assembly in _assemblies.Values)
        {
            assembly.Clear();
        }

        foreach (var mask in _masks.Values)
        {
            mask.Dispose();
        }

        _deliveries.ForEach(d => d.Dispose());
        _closed.Dispose();
    }
}
