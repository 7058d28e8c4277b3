namespace DemoFl.Sharing;

/// <summary>
/// A sum that is there when it is wanted: what will probably be in it is added as it comes, and in the end exactly what was asked for is. Sums in the ring
/// commute, so what was added too early is taken off again without a trace. Thread-safe.
/// </summary>
/// <param name="add">Adds an item. Never called at the same time as itself or <paramref name="subtract"/>.</param>
/// <param name="subtract">Takes an item off again.</param>
/// <param name="run">Runs work where it holds nobody up; the task ends with it.</param>
/// <typeparam name="T">What is summed, told apart by reference.</typeparam>
internal sealed class RunningSum<T>(Action<T> add, Action<T> subtract, Func<Action, Task> run)
    where T : class
{
    private readonly Lock _gate = new();
    private readonly HashSet<T> _added = new(ReferenceEqualityComparer.Instance);
    private List<T> _waiting = [];
    private Task _work = Task.CompletedTask;
    private bool _isAsked;

    /// <summary>Adds an item soon. Once the sum has been asked for, that alone decides, and this does nothing.</summary>
    /// <returns>Ends when the item is added or cannot be, and never fails: what went wrong shows when the sum is asked for.</returns>
    public async Task AddAsync(T item)
    {
        Task work;
        lock (_gate)
        {
            if (_isAsked)
            {
                return;
            }

            _waiting.Add(item);
            work = _waiting.Count == 1 ? _work = AfterAsync(_work, AddWaiting) : _work;
        }

        await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Makes it the sum of these items, each once. The task fails as the work does, and the sum is of no use then.</summary>
    public Task MakeAsync(IReadOnlyCollection<T> items)
    {
        lock (_gate)
        {
            (_isAsked, _waiting) = (true, []);
            return _work = AfterAsync(_work, () => Correct(new HashSet<T>(items, ReferenceEqualityComparer.Instance)));
        }
    }

    private async Task AfterAsync(Task earlier, Action work)
    {
        await earlier;
        await run(work);
    }

    private void AddWaiting()
    {
        List<T> taken;
        lock (_gate)
        {
            (taken, _waiting) = (_waiting, []);
        }

        taken.ForEach(Add);

        void Add(T item)
        {
            if (_added.Add(item))
            {
                add(item);
            }
        }
    }

    private void Correct(HashSet<T> wanted)
    {
        foreach (var item in _added.Except(wanted, ReferenceEqualityComparer.Instance).Cast<T>().ToArray())
        {
            subtract(item);
            _added.Remove(item);
        }

        foreach (var item in wanted.Where(_added.Add))
        {
            add(item);
        }
    }
}
