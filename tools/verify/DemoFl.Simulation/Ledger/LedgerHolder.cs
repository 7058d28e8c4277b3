using System.Collections.Immutable;

namespace DemoFl.Simulation;

/// <summary>
/// An honest party's process: executes its state machine's effects in order, and may crash between any two. Saved state is durable.
/// </summary>
internal sealed class LedgerHolder : ILedgerMember
{
    private static readonly TimeSpan FetchPatience = TimeSpan.FromMilliseconds(300);

    private readonly LedgerCluster _cluster;
    private readonly SplitMix64 _randomness;
    private readonly Alarm _alarm;
    private readonly HostClock _clock;
    private readonly Queue<Action> _waiting = new();
    private readonly HashSet<Hash256> _contents = [];
    private readonly Dictionary<Hash256, HashSet<int>> _vectors = [];
    private BlockPromise? _promise;
    private bool _paused;
    private int _life;

    public LedgerHolder(LedgerCluster cluster, int number)
    {
        _cluster = cluster;
        Number = number;
        _randomness = Randomness.For(cluster.Scenario.Common.Seed, $"holder {number}");
        _clock = new HostClock(cluster.Events);
        _alarm = new Alarm(cluster.Events, _clock, () => Take(new BlockInput.Tick()));
    }

    public int Number { get; }

    /// <summary>The durable chain.</summary>
    public List<SimulatedBlock> Chain { get; } = [];

    public bool IsGone { get; private set; }

    public bool Matters => _cluster.Scenario.RulesOf(Number).WriterOf(Chain.Count + 1, 0) == Number;

    private IBlockMachine? Machine { get; set; }

    private Hash256 Last => Chain.Count == 0 ? LedgerCluster.Begin : Chain[^1].Hash;

    public void Start()
    {
        if (Machine is null && !IsGone)
        {
            var rules = _cluster.Scenario.RulesOf(Number);
            _life++;
            if (_cluster.Scenario.IsProofOfWork)
            {
                var titles = Chain.Select(block => block.Title);
                Machine = new BlockWork(rules, LedgerScenario.Target, LedgerCluster.Begin, titles, _clock.Now);
            }
            else
            {
                Machine = new BlockVoting(rules, Chain.Count, Last, _promise, _clock.Now);
            }

            _alarm.Set(Machine.NextDeadline);
            MakeVector();
        }
    }

    public void Crash()
    {
        if (Machine is not null)
        {
            _cluster.Tally.Count(ConsensusFaults.Crashes);
            _cluster.Trace.Note(_cluster.Events.Now, $"{Number}", "dies");
            Machine = null;
            _waiting.Clear();
            _vectors.Clear();
            _alarm.Set(null);
            _cluster.Events.After(_randomness.BetweenMs(20, 1000), Start);
        }
    }

    public void Vanish()
    {
        _cluster.Tally.Count("gone for good");
        Crash();
        IsGone = true;
    }

    public void Pause() => _paused = true;

    public void Resume()
    {
        _paused = false;
        while (!_paused && _waiting.TryDequeue(out var act))
        {
            act();
        }
    }

    public void TakeVector(int from, Hash256 last) =>
        WhenAwake(() =>
        {
            Pool(last).Add(from);
            if (last == Last)
            {
                Take(new BlockInput.Gathered(Pool(last).Count));
            }
        });

    public void Hear(int from, BlockMessage message) => Take(new BlockInput.Heard(from, message));

    public bool Gives(Hash256 block) => Machine is not null && !_paused && _contents.Contains(block);

    public IReadOnlyList<SimulatedBlock> Behind(Hash256 last)
    {
        if (Machine is null || _paused)
        {
            return [];
        }

        if (last == LedgerCluster.Begin)
        {
            return [.. Chain];
        }

        return [.. Chain.SkipWhile(b => b.Hash != last).Skip(1)];
    }

    private HashSet<int> Pool(Hash256 last) => _vectors.TryGetValue(last, out var pool) ? pool : _vectors[last] = [];

    /// <summary>Runs an action now or after the current pause, unless the process has crashed.</summary>
    private void WhenAwake(Action act)
    {
        if (Machine is not null && _paused)
        {
            _waiting.Enqueue(act);
        }
        else if (Machine is not null)
        {
            act();
        }
    }

    /// <summary>Schedules an action, which a crash cancels.</summary>
    private void Later(TimeSpan delay, Action act)
    {
        int life = _life;
        _cluster.Events.After(delay, () => WhenAwake(() =>
            {
                if (life == _life)
                {
                    act();
                }
            }));
    }

    private void MakeVector()
    {
        var last = Last;
        Later(_randomness.BetweenMs(1, 20), () =>
        {
            TakeVector(Number, last);
            _cluster.SendAll(Number, m => m.TakeVector(Number, last));
        });
    }

    private void Take(BlockInput input) =>
        WhenAwake(() =>
        {
            _cluster.Trace.Note(_cluster.Events.Now, $"{Number}", input);
            var effects = new List<BlockEffect>();
            Machine!.Step(input, _clock.Now, effects);
            bool dies = _cluster.MayCrash && effects.Count > 0 && _randomness.OneIn(_cluster.Scenario.Common.DeathOdds);
            foreach (var effect in effects.Take(dies ? _randomness.Below(effects.Count) : effects.Count))
            {
                _cluster.Trace.Note(_cluster.Events.Now, $"{Number}", effect);
                Do(effect);
            }

            if (dies)
            {
                Crash();
            }
            else
            {
                _alarm.Set(Machine.NextDeadline);
            }
        });

    private void Do(BlockEffect effect)
    {
        switch (effect)
        {
            case BlockEffect.Save m:
                _promise = m.Promise;
                break;
            case BlockEffect.Say m:
                _cluster.Promises.OnSay(Number, m.Message);
                _cluster.SendAll(Number, h => h.Hear(Number, m.Message));
                if (m.Message is BlockMessage.Standing or BlockMessage.Found && Pool(Last).Contains(Number))
                {
                    var last = Last;
                    _cluster.SendAll(Number, h => h.TakeVector(Number, last));
                }

                break;
            case BlockEffect.Repeat m:
                _cluster.SendAll(Number, h => h.Hear(m.From, m.Message));
                break;
            case BlockEffect.Write:
                Write(Last, [.. Pool(Last)]);
                break;
            case BlockEffect.Judge m:
                Judge(m);
                break;
            case BlockEffect.Seek m:
                _cluster.Send(Number, m.From, h =>
                {
                    if (h.Gives(m.Block))
                    {
                        _cluster.Send(m.From, Number, _ => Hear(m.From, _cluster.Blocks[m.Block].Title));
                    }
                });
                break;
            case BlockEffect.Agreed m:
                Keep(_cluster.Blocks[m.Block]);
                MakeVector();
                break;
            case BlockEffect.CatchUp m:
                CatchUp(m.From);
                break;
            case BlockEffect.Caught or BlockEffect.Outvoted or BlockEffect.Overturned:
                _cluster.Tally.Count(effect.GetType().Name);
                break;
            case BlockEffect.Doubt m:
                Doubt(m.From);
                break;
        }
    }

    /// <summary>Produces a block. Under proof of work this takes a random time, and the timestamp is refreshed periodically.</summary>
    private void Write(Hash256 last, ImmutableHashSet<int> vectors)
    {
        if (last != Last)
        {
            return;
        }

        var before = Chain.Count == 0 ? new BlockMessage.Found(default, 0, LedgerCluster.Begin, 0, 0) : Chain[^1].Title;
        var (title, takes) = SimulatedWork.Begin(_cluster, before, _randomness);
        if (takes > SimulatedWork.LookAgain)
        {
            Later(SimulatedWork.LookAgain, () => Write(last, vectors));
            return;
        }

        var block = new SimulatedBlock(title, IsFalse: false, vectors);
        Later(takes, () =>
        {
            if (last == Last)
            {
                _cluster.Blocks.Add(title.Block, block);
                _contents.Add(title.Block);
                Take(new BlockInput.Written(title));
            }
        });
    }

    private void Judge(BlockEffect.Judge asked)
    {
        if (_contents.Contains(asked.Block))
        {
            Later(TimeSpan.FromMilliseconds(1), () => Take(new BlockInput.Judged(asked.Block, VerdictOn(asked.Block))));
            return;
        }

        bool answered = false;
        _cluster.Send(Number, asked.From, h =>
        {
            if (h.Gives(asked.Block))
            {
                _cluster.Send(asked.From, Number, _ => WhenAwake(() =>
                    {
                        answered = true;
                        _contents.Add(asked.Block);
                        Take(new BlockInput.Judged(asked.Block, VerdictOn(asked.Block)));
                    }));
            }
        });
        Later(FetchPatience, () =>
        {
            if (!answered)
            {
                Take(new BlockInput.Judged(asked.Block, BlockVerdict.Missing));
            }
        });
    }

    private BlockVerdict VerdictOn(Hash256 hash)
    {
        var block = _cluster.Blocks[hash];
        if (block.IsFalse)
        {
            return BlockVerdict.Wrong;
        }

        if (Pool(block.Title.Previous).Contains(Number) && !block.Vectors.Contains(Number))
        {
            return BlockVerdict.Incomplete;
        }

        return BlockVerdict.Right;
    }

    /// <summary>Adopts the chain that ends with this block.</summary>
    private void Keep(SimulatedBlock block)
    {
        var branch = new Stack<SimulatedBlock>([block]);
        var previous = block.Title.Previous;
        while (previous != LedgerCluster.Begin && !Chain.Exists(kept => kept.Hash == previous))
        {
            var ancestor = _cluster.Blocks[previous];
            branch.Push(ancestor);
            previous = ancestor.Title.Previous;
        }

        int shared = (int)branch.Peek().Title.Height - 1;
        Chain.RemoveRange(shared, Chain.Count - shared);
        Chain.AddRange(branch);
        _cluster.Promises.OnKept(Number, branch, _cluster.Scenario.IsProofOfWork);
    }

    /// <summary>Fetches committed blocks from a peer. Their signatures prove the commit, so a Byzantine peer cannot invent any.</summary>
    private void CatchUp(int from) => _cluster.Send(Number, from, h =>
        {
            var blocks = h.Behind(Last);
            _cluster.Send(from, Number, _ => WhenAwake(() =>
                {
                    if (blocks.Count == 0)
                    {
                        Doubt(from);
                    }
                    else if (blocks[0].Title.Previous == Last)
                    {
                        foreach (var block in blocks)
                        {
                            _contents.Add(block.Hash);
                            Keep(block);
                        }

                        Take(new BlockInput.Moved(Chain.Count, Last));
                        MakeVector();
                    }
                }));
        });

    /// <summary>Checks whether a peer has a conflicting committed chain.</summary>
    private void Doubt(int from) => _cluster.Send(Number, from, h =>
        {
            var others = h.Behind(LedgerCluster.Begin);
            _cluster.Send(from, Number, _ => WhenAwake(() =>
                {
                    if (others.Zip(Chain).Any(b => b.First.Hash != b.Second.Hash))
                    {
                        _cluster.Tally.Count(LedgerCluster.FoundOut);
                    }
                }));
        });
}
