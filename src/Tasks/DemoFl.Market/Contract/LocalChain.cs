using System.Numerics;
using Nethereum.EVM;
using Nethereum.Model;
using Nethereum.Signer;

namespace DemoFl.Market;

/// <summary>
/// In-process EVM, which runs contracts as Ethereum does without needing a node. Transactions are serial, free of fees, and journalled for
/// replay after a restart.
/// </summary>
internal sealed class LocalChain : IOwnChain, IDisposable
{
    /// <summary>The conventional chain ID of development networks.</summary>
    public const int Id = 1337;

    private const long MostGas = 30_000_000;
    private const int MostBytes = 128 * 1024;

    private readonly Lock _gate = new();
    private readonly ChainState _state = new();
    private readonly TimeProvider _clock;
    private readonly ChainJournal? _journal;
    private long _time;

    /// <param name="clock">Source of block timestamps.</param>
    /// <param name="path">The journal file; null for an in-memory chain.</param>
    /// <exception cref="InvalidDataException">The journal is corrupt.</exception>
    /// <exception cref="IOException">The journal cannot be opened.</exception>
    public LocalChain(TimeProvider clock, string? path = null)
    {
        _clock = clock;
        if (path is null)
        {
            return;
        }

        (_journal, var events) = ChainJournal.Open(path);
        foreach (var happened in events)
        {
            _time = happened.Time;
            Execute(happened);
        }
    }

    /// <inheritdoc/>
    public Account? FirstContract { get; private set; }

    /// <inheritdoc/>
    public Task GrantAsync(Account account, BigInteger money, CancellationToken stop)
    {
        Grant(account, money);
        return Task.CompletedTask;
    }

    /// <summary>Mints funds for an account, like a testnet faucet.</summary>
    public void Grant(Account account, BigInteger money)
    {
        lock (_gate)
        {
            Keep(new ChainEvent(Now(), default, account, money));
        }
    }

    /// <inheritdoc/>
    public Task<BigInteger> IdAsync(CancellationToken stop) => Task.FromResult((BigInteger)Id);

    /// <inheritdoc/>
    public Task<BigInteger> BalanceOfAsync(Account account, CancellationToken stop)
    {
        lock (_gate)
        {
            return Task.FromResult(_state.Of(account.Address).Balance);
        }
    }

    /// <inheritdoc/>
    public Task<BigInteger> CallsOfAsync(Account account, CancellationToken stop)
    {
        lock (_gate)
        {
            return Task.FromResult(_state.Of(account.Address).Calls);
        }
    }

    /// <inheritdoc/>
    public Task<GasPrice> PriceAsync(CancellationToken stop) => Task.FromResult(default(GasPrice));

    /// <inheritdoc/>
    public Task<byte[]> AskAsync(ChainCall call, CancellationToken stop)
    {
        lock (_gate)
        {
            return Task.FromResult(Run(call, Now(), ExecutionMode.Call, isKept: false).ReturnData ?? []);
        }
    }

    /// <inheritdoc/>
    public Task<BigInteger> GasOfAsync(ChainCall call, CancellationToken stop)
    {
        lock (_gate)
        {
            return Task.FromResult((BigInteger)Run(call, Now(), ExecutionMode.Transaction, isKept: false).GasUsed);
        }
    }

    /// <inheritdoc/>
    public Task<Account?> SendAsync(ReadOnlyMemory<byte> signedCall, CancellationToken stop)
    {
        lock (_gate)
        {
            return Task.FromResult(signedCall.IsEmpty ? throw NoCall() : Keep(new ChainEvent(Now(), signedCall, default, 0)));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _journal?.Dispose();

    /// <summary>Applies a replicated event at its own timestamp.</summary>
    /// <exception cref="ContractRefusalException">The transaction was rejected or reverted.</exception>
    internal Account? Take(ChainEvent happened)
    {
        lock (_gate)
        {
            _time = Math.Max(_time, happened.Time);
            return Execute(happened with { Time = _time });
        }
    }

    /// <summary>Dry-runs a transaction against the current state.</summary>
    /// <exception cref="ContractRefusalException">The transaction would fail.</exception>
    internal void Check(ReadOnlyMemory<byte> signedCall)
    {
        lock (_gate)
        {
            Run(CallIn(signedCall.ToArray()), Now(), ExecutionMode.Transaction, isKept: false);
        }
    }

    /// <summary>Unix seconds, monotonic even if the system clock steps back, so that an expired deadline stays expired.</summary>
    private long Now() => _time = Math.Max(_time, _clock.GetUtcNow().ToUnixTimeSeconds());

    /// <summary>Executes an event and journals it before it is acknowledged.</summary>
    private Account? Keep(ChainEvent happened)
    {
        var contract = Execute(happened);
        _journal?.Append(happened);
        return contract;
    }

    private Account? Execute(ChainEvent happened)
    {
        if (happened.Call.IsEmpty)
        {
            _state.Of(happened.To.Address).Balance += happened.Money;
            return null;
        }

        var call = CallIn(happened.Call.ToArray());
        var result = Run(call, happened.Time, ExecutionMode.Transaction, isKept: true);
        if (call.To is not null)
        {
            return null;
        }

        var made = new Account(result.ContractAddress);
        FirstContract ??= made;
        return made;
    }

    private static ContractRefusalException NoCall() => new($"This is not a signed EIP-1559 transaction for chain {Id}.");

    /// <exception cref="ContractRefusalException">The transaction is malformed, or has the wrong chain ID or nonce.</exception>
    private ChainCall CallIn(byte[] signed)
    {
        Transaction1559? call;
        Account from;
        try
        {
            call = signed.Length <= MostBytes ? TransactionFactory.CreateTransaction(signed) as Transaction1559 : null;
            from = call is null ? default : new Account(TransactionVerificationAndRecovery.GetSenderAddress(call));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The library throws many exception types for malformed transactions.
            call = null;
            from = default;
        }

        if (call is null || call.ChainId != Id)
        {
            throw NoCall();
        }

        if (call.Nonce != _state.Of(from.Address).Calls)
        {
            throw new ContractRefusalException(
                $"The transaction has nonce {call.Nonce}, but the account's next one is {_state.Of(from.Address).Calls}."
            );
        }

        Account? to = Account.Is(call.ReceiverAddress) ? new Account(call.ReceiverAddress) : null;
        string data = (call.Data ?? "").Replace("0x", "", StringComparison.Ordinal);
        return new ChainCall(from, to, Convert.FromHexString(data), call.Amount ?? 0);
    }

    private TransactionExecutionResult Run(ChainCall call, long time, ExecutionMode mode, bool isKept)
    {
        var state = _state.Show();
        var executor = new TransactionExecutor(HardforkConfig.Cancun);
        var context = new TransactionExecutionContext
        {
            Mode = mode,
            Sender = call.From.Address,
            To = call.To?.Address,
            IsContractCreation = call.To is null,
            Data = call.Data.ToArray(),
            Value = call.Money,
            GasLimit = MostGas,
            BlockGasLimit = MostGas,
            Nonce = _state.Of(call.From.Address).Calls,
            BlockNumber = 1,
            Timestamp = time,
            Coinbase = "0x0000000000000000000000000000000000000000",
            ChainId = Id,
            ExecutionState = state,
        };
        var result = executor.ExecuteAsync(context).GetAwaiter().GetResult();
        if (!result.Success)
        {
            throw new ContractRefusalException(
                ContractRefusalException.ReasonIn(result.ReturnData) ?? result.Error ?? "The contract refused the call without a reason."
            );
        }

        if (isKept)
        {
            _state.Take(state);
        }

        return result;
    }
}
