using DemoFl.Learning;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Vectors;

/// <summary>
/// The vectors of the open round: what parties upload and, once asked for, what leaders release. Nothing is accepted that the
/// coordinator's machine did not open. What the memory budget does not hold lies in a spill file, one a round. Thread-safe.
/// </summary>
internal sealed class VectorIntake(long memoryBudgetBytes, string spillFolder) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly VectorMemory _memory = new(memoryBudgetBytes);
    private OpenRound? _open;

    /// <summary>Bytes of vectors in memory, and what may be there.</summary>
    public (long Taken, long Total) Memory => (_memory.Taken, _memory.Total);

    public void Open(RoundOrder spec) => Open(spec, leaders: null);

    /// <summary>Opens a round in which these leaders may upload locked sums.</summary>
    internal void Open(RoundOrder spec, LeaderSet? leaders)
    {
        lock (_gate)
        {
            _open?.Dispose();
            var space = new RoundSpace(_memory, Path.Combine(spillFolder, $"round-{spec.Round}.bin"))
            {
                MaxBytes = VectorMemory.AllowanceOf(spec, _memory.Total),
            };
            _open = new OpenRound(spec, space) { FirstLeaders = leaders };
        }
    }

    public void AcceptSums(Round round, Attempt attempt, LeaderSet leaders)
    {
        lock (_gate)
        {
            if (_open?.Spec.Round == round)
            {
                _open.Sums.Clear();
                _open.Releasing = (attempt, leaders);
            }
        }
    }

    /// <summary>Has the leaders' sums of an attempt added as they arrive, instead of kept. Call it before they are accepted.</summary>
    internal void AddSumsTo(Round round, Release release)
    {
        lock (_gate)
        {
            if (_open?.Spec.Round == round)
            {
                _open.Release = release;
            }
        }
    }

    /// <summary>
    /// Accepts nothing more for the round. Its vectors can still be read until the caller, who knows when nobody does any more, disposes
    /// what is returned; null when the round is not open.
    /// </summary>
    public IDisposable? Close(Round round)
    {
        lock (_gate)
        {
            if (_open?.Spec.Round != round)
            {
                return null;
            }

            var closed = _open;
            _open = null;
            return closed;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _open?.Dispose();
            _open = null;
        }
    }

    /// <summary>The vector to write to, made at its first header; refuses by exception whatever has no place.</summary>
    /// <exception cref="WireFormatException">The header does not fit the round.</exception>
    /// <exception cref="VectorRefusedException">The sender has no vector to send here and now.</exception>
    public ReceivedVector Accept(NodeId sender, V1.VectorHeader header)
    {
        var key = Field.Present(header.Key, "header.key");
        lock (_gate)
        {
            var open = OpenFor(sender, key);
            bool isSum = key.Kind == V1.VectorKind.Sum;
            if (header.HasKey && open.Spec.Path != (isSum ? ReleasePath.Locked : ReleasePath.Immediate))
            {
                throw new WireFormatException($"header.has_key is set; a {key.Kind} vector of this round has no key.");
            }

            bool isKeyAlone = isSum && header.HasKey;
            long byteLength = isKeyAlone ? 0 : open.ByteLength;
            if (header.ByteLength != (ulong)byteLength)
            {
                throw new WireFormatException($"header.byte_length is {header.ByteLength}; a vector of this round has {byteLength} bytes.");
            }

            int laneBytes = isKeyAlone ? 0 : open.Spec.SentLaneCount() * sizeof(ulong);
            if (header.Lanes.Length != laneBytes)
            {
                throw new WireFormatException($"header.lanes has {header.Lanes.Length} bytes, not {laneBytes}.");
            }

            var nonceHash = isSum || key.Kind == V1.VectorKind.Locked ? default : Field.Hash(header.NonceHash, "header.nonce_hash");
            Hash256? unlocked = header.HasKey && !isSum ? Field.Hash(header.SummedParties, "header.summed_parties") : null;
            var vectors = open.VectorsOf(key.Kind);
            if (!vectors.TryGetValue(sender, out var vector))
            {
                var buffer = isKeyAlone ? new MemoryBuffer([]) : open.BufferFor(key);
                vectors[sender] = vector = new ReceivedVector(buffer, header.Lanes.ToByteArray(), nonceHash)
                {
                    HasKey = header.HasKey, CompletesLocked = header.CompletesLocked, Unlocked = unlocked,
                };
            }

            return vector.Matches(header.Lanes.Span, nonceHash)
                ? vector
                : throw new VectorRefusedException("The vector differs from the one begun before; one party sends one vector a round.");
        }
    }

    /// <summary>A party's vector is complete: begins to add it up, where that is how the round's sum comes about.</summary>
    public void Complete(Round round, ReceivedVector vector)
    {
        lock (_gate)
        {
            if (_open?.Spec.Round == round)
            {
                _ = _open.Sum?.BeginAsync(vector);
            }
        }
    }

    /// <summary>How many bytes of a vector are here already.</summary>
    public long Progress(NodeId sender, V1.VectorKey key)
    {
        lock (_gate)
        {
            return OpenFor(sender, key).VectorsOf(key.Kind).GetValueOrDefault(sender)?.LongReceived ?? 0;
        }
    }

    /// <summary>The complete vectors of B, in the order of B; none in the rotating layout, whose vectors go to the leaders.</summary>
    public IReadOnlyList<ReceivedVector> UploadsOf(Round round, PartySet parties)
    {
        lock (_gate)
        {
            var open = Require(round);
            return open.Spec.Delivery.ToLeaders ? [] : [.. parties.Contributions.Select(c => open.Uploads[c.Party])];
        }
    }

    /// <summary>What the uploads add up to, or null where leaders keep them, or where they are no words of a ring.</summary>
    public UploadSum? SumOfUploads(Round round)
    {
        lock (_gate)
        {
            return Require(round).Sum;
        }
    }

    /// <summary>The complete sums of the leaders, and the locked sums that they build on.</summary>
    public IReadOnlyList<ReceivedVector> SumsOf(Round round)
    {
        lock (_gate)
        {
            var open = Require(round);
            var locked = open.Locked.Where(sum => sum.Value.IsComplete && open.Sums.GetValueOrDefault(sum.Key)?.CompletesLocked == true);
            return [.. open.Sums.Values, .. locked.Select(sum => sum.Value)];
        }
    }

    private OpenRound Require(Round round) =>
        _open?.Spec.Round == round ? _open : throw new InvalidOperationException($"Round {round} is not open.");

    private OpenRound OpenFor(NodeId sender, V1.VectorKey key)
    {
        if (_open is null || _open.Spec.Round.Value != key.Round)
        {
            throw new VectorRefusedException($"Round {key.Round} is not open.");
        }

        bool admitted = key.Kind switch
        {
            V1.VectorKind.Masked or V1.VectorKind.Plain => key.Kind == VectorKinds.Of(_open.Spec.Delivery) && _open.Participants.Contains(sender),
            V1.VectorKind.Locked => _open.Spec.Path == ReleasePath.Locked && _open.FirstLeaders?.SeatOf(sender) is not null,
            V1.VectorKind.Sum => _open.Releasing is { } releasing && releasing.Attempt.Number == key.Attempt && releasing.Leaders.SeatOf(sender) is not null,
            _ => false,
        };
        return admitted ? _open : throw new VectorRefusedException($"Node {sender} has no {key.Kind} vector to send in round {key.Round}.");
    }

    private sealed class OpenRound(RoundOrder spec, RoundSpace space) : IDisposable
    {
        public RoundOrder Spec => spec;

        public LeaderSet? FirstLeaders { get; init; }

        public UploadSum? Sum { get; } = spec.Delivery is { HasLeaders: true, ToLeaders: false } ? new UploadSum(spec) : null;

        public HashSet<NodeId> Participants { get; } = [.. spec.Participants];

        public Dictionary<NodeId, ReceivedVector> Uploads { get; } = [];

        public Dictionary<NodeId, ReceivedVector> Sums { get; } = [];

        public Dictionary<NodeId, ReceivedVector> Locked { get; } = [];

        public (Attempt Attempt, LeaderSet Leaders)? Releasing { get; set; }

        public Release? Release { get; set; }

        public long ByteLength => spec.LongByteLength;

        public Dictionary<NodeId, ReceivedVector> VectorsOf(V1.VectorKind kind) => kind switch
        {
            V1.VectorKind.Sum => Sums,
            V1.VectorKind.Locked => Locked,
            _ => Uploads,
        };

        public IVectorBuffer BufferFor(V1.VectorKey key) =>
            key.Kind == V1.VectorKind.Sum && Release?.Attempt.Number == key.Attempt ? Release.Open() : space.Allocate(ByteLength);

        public void Dispose() => space.Dispose();
    }
}
