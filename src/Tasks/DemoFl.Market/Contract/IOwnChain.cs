using System.Numerics;

namespace DemoFl.Market;

/// <summary>A private chain run by the market itself, whose balances are only units of account.</summary>
internal interface IOwnChain : IChain
{
    /// <summary>The first contract deployed; null if there is none yet.</summary>
    Account? FirstContract { get; }

    /// <summary>Mints funds for an account, like a testnet faucet.</summary>
    Task GrantAsync(Account account, BigInteger money, CancellationToken stop);
}
