using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace DemoFl.Learning;

/// <summary>
/// The threads that work for one trainer: its own and, where processors are free, some helpers. Who does which part is left to chance; so no sum
/// may reach over parts, and then the results are the same bits whatever the number of threads. Allocates nothing per piece of work.
/// </summary>
internal sealed unsafe class Team
{
    /// <summary>More parts than threads: a thread that was held up leaves its share to the others.</summary>
    private const int PartsPerThread = 4;

    private readonly ThreadMemory _memory = new();
    private readonly Stack<Helper> _helpers = new();

    // The number of parts in the upper half, the next one to be taken in the lower.
    private long _tickets;
    private int _unfinished;
    private Exception? _failure;

    // The work in hand. Who holds a ticket may read it: Run waits for him.
    private delegate*<Team, in Part, void> _do;
    private Delegate? _work;
    private void* _state;

    /// <summary>
    /// Gives back the processors that it has borrowed, and borrows those that are free now: whoever waits for one gets it in between.
    /// </summary>
    /// <param name="processors">One place for each that may be used; the trainer's own is taken already.</param>
    public void Borrow(SemaphoreSlim processors)
    {
        var before = _helpers.Count;
        if (before > 0) processors.Release(before);
        var free = 0;
        while (processors.Wait(0)) free++;
        while (_helpers.Count > free) _helpers.Pop().Dismiss();
        while (_helpers.Count < free) _helpers.Push(Helper.Call(this));
    }

    /// <summary>Gives all back.</summary>
    public void GiveBack(SemaphoreSlim processors)
    {
        var borrowed = _helpers.Count;
        while (_helpers.Count > 0) _helpers.Pop().Dismiss();
        if (borrowed > 0) processors.Release(borrowed);
    }

    /// <summary>Does all parts of some work, and returns when they are done.</summary>
    /// <param name="state">What to work on.</param>
    /// <param name="work">Does one part.</param>
    /// <param name="units">How many parts it can be cut into at most.</param>
    public void Run<TState>(in TState state, PartialWork<TState> work, int units)
    {
        var parts = _helpers.Count == 0 ? 1 : Math.Min(units, PartsPerThread * (1 + _helpers.Count));
        if (parts <= 1)
        {
            work(state, new Part(0, 1, _memory));
            return;
        }

        // The state lies in the caller's frame, which is there until this returns.
        _state = Unsafe.AsPointer(ref Unsafe.AsRef(in state));
        _do = &Do<TState>;
        (_work, _failure, _unfinished) = (work, null, parts);

        // The first part is always the caller's: so his thread has all its memory after one run.
        Volatile.Write(ref _tickets, ((long)parts << 32) + 1);
        DoPart(new Part(0, parts, _memory));
        while (TryDoPart(_memory))
        {
        }

        var others = default(SpinWait);
        while (Volatile.Read(ref _unfinished) > 0) others.SpinOnce(sleep1Threshold: -1);
        if (_failure is not null) ExceptionDispatchInfo.Throw(_failure);
    }

    /// <summary>Does one part that nobody has taken yet; false when there is none.</summary>
    public bool TryDoPart(ThreadMemory memory)
    {
        while (true)
        {
            var tickets = Volatile.Read(ref _tickets);
            var (parts, next) = ((int)(tickets >> 32), (int)tickets);
            if (next >= parts) return false;
            if (Interlocked.CompareExchange(ref _tickets, tickets + 1, tickets) != tickets) continue;
            DoPart(new Part(next, parts, memory));
            return true;
        }
    }

    private void DoPart(in Part part)
    {
        try
        {
            _do(this, part);
        }
        catch (Exception e)
        {
            Interlocked.CompareExchange(ref _failure, e, null);
        }

        Interlocked.Decrement(ref _unfinished);
    }

    private static void Do<TState>(Team team, in Part part) =>
        Unsafe.As<PartialWork<TState>>(team._work!)(Unsafe.AsRef<TState>(team._state), part);
}
