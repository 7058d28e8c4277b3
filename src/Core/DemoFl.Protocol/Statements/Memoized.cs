namespace DemoFl.Protocol;

/// <summary>
/// Memoises a value derived from the immutable record that contains it. A copy of the record recomputes it, and record equality ignores it.
/// Thread-safe.
/// </summary>
/// <typeparam name="T">The cached value's type.</typeparam>
internal struct Memoized<T> : IEquatable<Memoized<T>>
{
    private Entry? _entry;

    /// <summary>The result of <paramref name="work"/> on <paramref name="owner"/>, computed on first use.</summary>
    public T Of<TOwner>(TOwner owner, Func<TOwner, T> work)
        where TOwner : class
    {
        var entry = _entry;
        if (!ReferenceEquals(entry?.Owner, owner))
        {
            entry = new Entry(owner, work(owner));
            _entry = entry;
        }

        return entry!.Value;
    }

    /// <inheritdoc/>
    public readonly bool Equals(Memoized<T> other) => true;

    /// <inheritdoc/>
    public override readonly bool Equals(object? obj) => obj is Memoized<T>;

    /// <inheritdoc/>
    public override readonly int GetHashCode() => 0;

    private sealed record Entry(object Owner, T Value);
}
