using System.Numerics;
using Nethereum.EVM.BlockchainState;

namespace DemoFl.Market;

/// <summary>World state of a <see cref="LocalChain"/>, as the EVM queries it.</summary>
internal sealed class ChainState : INodeDataService
{
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.OrdinalIgnoreCase);

    public Entry Of(string address)
    {
        if (!_entries.TryGetValue(address, out var entry))
        {
            _entries.Add(address, entry = new Entry());
        }

        return entry;
    }

    /// <summary>Creates a working copy for one transaction. Balances are preloaded; the EVM fetches the rest on demand.</summary>
    public ExecutionStateService Show()
    {
        var shown = new ExecutionStateService(this);
        foreach (var (address, entry) in _entries)
        {
            shown.SetInitialChainBalance(address, entry.Balance);
        }

        return shown;
    }

    /// <summary>Commits a transaction's state changes.</summary>
    public void Take(ExecutionStateService changed)
    {
        foreach (var (address, account) in changed.AccountsState)
        {
            var entry = Of(address);
            entry.Balance = account.Balance.GetTotalBalance();
            entry.Calls = account.Nonce ?? entry.Calls;
            entry.Code = account.Code ?? entry.Code;
            foreach (var (key, value) in account.Storage)
            {
                entry.Storage[key] = value;
            }
        }
    }

    public Task<BigInteger> GetBalanceAsync(byte[] address) => GetBalanceAsync(Text(address));

    public Task<BigInteger> GetBalanceAsync(string address) => Task.FromResult(Of(address).Balance);

    public Task<byte[]> GetCodeAsync(byte[] address) => GetCodeAsync(Text(address));

    public Task<byte[]> GetCodeAsync(string address) => Task.FromResult(Of(address).Code);

    public Task<byte[]> GetBlockHashAsync(BigInteger blockNumber) => Task.FromResult(new byte[32]);

    public Task<byte[]> GetStorageAtAsync(byte[] address, BigInteger position) => GetStorageAtAsync(Text(address), position);

    public Task<byte[]> GetStorageAtAsync(string address, BigInteger position) =>
        Task.FromResult(Of(address).Storage.GetValueOrDefault(position) ?? new byte[32]);

    public Task<BigInteger> GetTransactionCount(byte[] address) => GetTransactionCount(Text(address));

    public Task<BigInteger> GetTransactionCount(string address) => Task.FromResult(Of(address).Calls);

    private static string Text(byte[] address) => $"0x{Convert.ToHexStringLower(address)}";

    /// <summary>Balance, nonce, code and storage of one account.</summary>
    public sealed class Entry
    {
        public BigInteger Balance { get; set; }

        public BigInteger Calls { get; set; }

        public byte[] Code { get; set; } = [];

        public Dictionary<BigInteger, byte[]> Storage { get; } = [];
    }
}
