using DemoFl.Market;

namespace DemoFl.Marketplace.Members;

/// <summary>Context shared by a member's buyer and owner roles: identity, market client and contract client.</summary>
internal sealed class MemberContext(MemberSettings settings, MemberFolder folder, MarketClient client) : IDisposable
{
    private Wallet? _wallet;
    private ModelMarket? _contract;
    private ModelEscrow? _escrow;

    public string Name => settings.Name;

    public Uri Address => settings.Market;

    public MemberFolder Folder => folder;

    public MarketClient Client => client;

    public AccountKey Key => folder.Key;

    public Account Account => folder.Key.Account;

    /// <exception cref="MarketAwayException">The market has not answered yet.</exception>
    public Wallet Wallet => _wallet ?? throw Away();

    /// <exception cref="MarketAwayException">The market has not answered yet.</exception>
    public ModelMarket Contract => _contract ?? throw Away();

    /// <exception cref="MarketAwayException">The market has not answered yet.</exception>
    public ModelEscrow Escrow => _escrow ?? throw Away();

    /// <summary>Whether the market has answered.</summary>
    public bool HasMet => _contract is not null;

    /// <exception cref="InvalidDataException">The request names another contract than the market's.</exception>
    public ModelEscrow EscrowOf(ModelRequest request) =>
        Escrow.Address == request.Escrow ? Escrow : throw new InvalidDataException("The order names a contract that is not this market's.");

    /// <summary>The contract that holds a sale's money.</summary>
    public ModelMarket FundsOf(ModelRequest request) => request.HasGuarantees ? EscrowOf(request).Funds : Contract;

    /// <summary>Connects to the market, pinning its contract and its chain on first use.</summary>
    public async Task MeetAsync(CancellationToken stop)
    {
        await client.MeetAsync(folder.Market, new MemberFacts(settings.Name) { Invitation = settings.Invitation }, stop);
        var facts = client.Facts!;
        long? id = folder.ChainId ?? facts.ChainId;
        var chain = client.ChainAt(settings.Ethereum, id);
        if (id is not null)
        {
            await chain.IdAsync(stop);
            if (!ModelEscrow.IsCode(await chain.CodeOfAsync(facts.Escrow, stop)))
            {
                throw new InvalidDataException($"The code at {facts.Escrow} is not DemoFl's escrow contract. Tell the market's operator.");
            }

            folder.ChainId ??= id;
        }

        _escrow = new ModelEscrow(chain, facts.Escrow);
        if (_wallet is null)
        {
            folder.Market = facts.Contract;
            _wallet = new Wallet(chain, Key);
            _contract = new ModelMarket(chain, facts.Contract);
        }
    }

    /// <summary>Withdraws this member's credit from a contract, if it has any.</summary>
    public async Task WithdrawAsync(ModelMarket contract, CancellationToken stop)
    {
        if (!(await contract.OwedToAsync(Account, stop)).IsZero)
        {
            await contract.FetchAsync(Wallet, stop);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _wallet?.Dispose();

    private MarketAwayException Away() => new($"{settings.Market} has not answered yet.");
}
