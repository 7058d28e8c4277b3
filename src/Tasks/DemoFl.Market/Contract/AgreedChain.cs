using System.Numerics;
using System.Text;

namespace DemoFl.Market;

/// <summary>Appends an entry to a replicated log. Completes once it is committed and applied locally.</summary>
internal delegate Task AppendLine(ReadOnlyMemory<byte> line, CancellationToken stop);

/// <summary>
/// A chain replicated among institutions. Each transaction is a log entry that all replicas apply in the same order, so balances agree and
/// no single replica can alter them. Thread-safe.
/// </summary>
internal sealed class AgreedChain(TimeProvider clock, AppendLine append) : IOwnChain, IDisposable
{
    private readonly LocalChain _chain = new(clock);
    private readonly Dictionary<string, TaskCompletionSource<Account?>> _waiting = [];

    /// <inheritdoc/>
    public Account? FirstContract => _chain.FirstContract;

    /// <summary>Applies a committed log entry. Every replica must apply all entries in order.</summary>
    public void Hear(ReadOnlyMemory<byte> line)
    {
        string text = Encoding.ASCII.GetString(line.Span);
        TaskCompletionSource<Account?>? waiting;
        lock (_waiting)
        {
            _waiting.TryGetValue(text, out waiting);
        }

        try
        {
            var made = ChainEvent.Parse(text) is { } happened ? _chain.Take(happened) : null;
            waiting?.TrySetResult(made);
        }
        catch (ContractRefusalException e)
        {
            // A conflicting transaction came first, so this one reverts on every replica.
            waiting?.TrySetException(e);
        }
    }

    /// <inheritdoc/>
    public Task GrantAsync(Account account, BigInteger money, CancellationToken stop) =>
        AppendAsync(new ChainEvent(Now(), default, account, money), stop);

    /// <inheritdoc/>
    public Task<Account?> SendAsync(ReadOnlyMemory<byte> signedCall, CancellationToken stop)
    {
        // Dry-run first, to keep failing transactions out of the log.
        _chain.Check(signedCall);
        return AppendAsync(new ChainEvent(Now(), signedCall, default, 0), stop);
    }

    /// <inheritdoc/>
    public Task<BigInteger> IdAsync(CancellationToken stop) => _chain.IdAsync(stop);

    /// <inheritdoc/>
    public Task<BigInteger> BalanceOfAsync(Account account, CancellationToken stop) => _chain.BalanceOfAsync(account, stop);

    /// <inheritdoc/>
    public Task<BigInteger> CallsOfAsync(Account account, CancellationToken stop) => _chain.CallsOfAsync(account, stop);

    /// <inheritdoc/>
    public Task<GasPrice> PriceAsync(CancellationToken stop) => _chain.PriceAsync(stop);

    /// <inheritdoc/>
    public Task<byte[]> AskAsync(ChainCall call, CancellationToken stop) => _chain.AskAsync(call, stop);

    /// <inheritdoc/>
    public Task<BigInteger> GasOfAsync(ChainCall call, CancellationToken stop) => _chain.GasOfAsync(call, stop);

    /// <inheritdoc/>
    public void Dispose() => _chain.Dispose();

    private long Now() => clock.GetUtcNow().ToUnixTimeSeconds();

    private async Task<Account?> AppendAsync(ChainEvent happened, CancellationToken stop)
    {
        string text = happened.ToString();
        var heard = new TaskCompletionSource<Account?>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_waiting)
        {
            // Identical entries (the same grant in one second, or a resent transaction) share one result.
            heard = _waiting.TryGetValue(text, out var earlier) ? earlier : _waiting[text] = heard;
        }

        try
        {
            await append(Encoding.ASCII.GetBytes(text), stop);
            return await heard.Task.WaitAsync(stop);
        }
        finally
        {
            lock (_waiting)
            {
                _waiting.Remove(text);
            }
        }
    }
}
