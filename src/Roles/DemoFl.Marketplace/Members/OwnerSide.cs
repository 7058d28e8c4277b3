using System.Collections.Concurrent;
using DemoFl.Market;

namespace DemoFl.Marketplace.Members;

/// <summary>
/// A member's data owner role: lists datasets and consents to requests. Each decision is stored before it takes effect, and holds whether
/// or not the market answers. Thread-safe.
/// </summary>
internal sealed class OwnerSide : IDisposable
{
    private const string HowToStayOut = "To stay out of it, stop this program until it is refunded.";

    /// <summary>Orders the decisions, so that a consent cannot overtake a refusal, a withdrawal or a change of rules.</summary>
    private readonly Lock _deciding = new();

    private readonly MemberContext _links;
    private readonly ConcurrentDictionary<string, OwnTable> _tables;
    private readonly ConcurrentDictionary<string, AgreedSale> _agreed;
    private readonly ConcurrentDictionary<string, byte> _declined;

    /// <exception cref="InvalidDataException">A file of the folder is damaged.</exception>
    public OwnerSide(MemberContext links)
    {
        _links = links;
        _tables = new ConcurrentDictionary<string, OwnTable>(links.Folder.Tables.ToDictionary(t => t.Id));
        _agreed = new ConcurrentDictionary<string, AgreedSale>(links.Folder.Agreed.ToDictionary(a => a.Sale));
        _declined = new ConcurrentDictionary<string, byte>(links.Folder.Declined.ToDictionary(sale => sale, _ => (byte)0));
        Listings = new OwnListings(links, () => _tables.Values);
    }

    public OwnListings Listings { get; }

    public IEnumerable<OwnTable> Tables => _tables.Values.OrderBy(t => t.Name, StringComparer.Ordinal);

    /// <summary>Shares a dataset with a copy of the file of its rows.</summary>
    /// <exception cref="InvalidDataException">The market rejects the listing. The dataset is then not shared.</exception>
    public async Task ShareAsync(OwnTable table, string rows, CancellationToken stop)
    {
        // The server would reject the name, and with it every later announcement of this owner's datasets.
        table = table with { Name = Desk.MemberDirectory.Named(table.Name) };
        _links.Folder.Keep(table, rows);
        _tables[table.Id] = table;
        try
        {
            await AnnounceAsync(stop);
        }
        catch
        {
            // The owner sees a failure and tries again. The worker removes a listing that the market has already.
            Forget(table.Id);
            throw;
        }
    }

    /// <summary>Changes a dataset's policy, and takes back each consent that it would not have given, unless that sale has begun.</summary>
    /// <param name="table">The dataset's ID.</param>
    /// <param name="rules">The new policy.</param>
    /// <param name="replaced">The <see cref="OwnerRules.Version"/> that the user has seen; null to replace any.</param>
    /// <param name="sales">The known sales.</param>
    /// <returns>A sentence for the owner on each such consent.</returns>
    /// <exception cref="KeyNotFoundException">There is no such dataset.</exception>
    /// <exception cref="InvalidDataException">The policy has changed since.</exception>
    public string[] Change(string table, OwnerRules rules, string? replaced, IEnumerable<KnownSale> sales)
    {
        using var scope = _deciding.EnterScope();
        if (replaced is not null && replaced != _tables[table].Rules.Version)
        {
            throw new InvalidDataException(
                "Somebody has changed these rules since you opened them. Read them, and save again to replace them."
            );
        }

        // The consents go first, so that a crash cannot leave one beside rules that exclude it.
        List<string> notices = [];
        foreach (var sale in sales.Where(sale => StateOf(sale).State is RequestState.Initiated or RequestState.InProgress))
        {
            var agreed = _agreed[sale.Id];
            if (agreed.Table != table || !rules.AreStricterFor(sale.Request, _tables[table].Rules))
            {
                continue;
            }

            if (MayChange(sale))
            {
                TakeBack(agreed);
                notices.Add($"Your consent to “{sale.Request.Title}” is taken back, and your new rules apply to that request.");
            }
            else
            {
                notices.Add($"“{sale.Request.Title}” has begun under your earlier rules, so your consent is final. {HowToStayOut}");
            }
        }

        var changed = _tables[table] with { Rules = rules };
        _links.Folder.Change(changed);
        _tables[table] = changed;
        return [.. notices];
    }

    /// <summary>Withdraws a dataset, unless a sale that is known to be unfinished uses it.</summary>
    /// <exception cref="InvalidDataException">A sale still needs it.</exception>
    public async Task WithdrawAsync(string table, IEnumerable<KnownSale> sales, CancellationToken stop)
    {
        lock (_deciding)
        {
            var unfinished = sales.Where(sale => sale.Facts.Stage is not (SaleStage.Paid or SaleStage.Ended));
            if (unfinished.Any(sale => AgreedTo(sale.Id)?.Table == table))
            {
                throw new InvalidDataException("A sale that you agreed to still uses this dataset. Withdraw it after the sale ends.");
            }

            Forget(table);
        }

        await AnnounceAsync(stop);
    }

    /// <summary>A request's state, the matching dataset, and the reason if this owner does not take part.</summary>
    public (RequestState State, OwnTable? Table, string? Why) StateOf(KnownSale sale) => StateOf(sale, _declined.ContainsKey(sale.Id));

    private (RequestState State, OwnTable? Table, string? Why) StateOf(KnownSale sale, bool isDeclined)
    {
        if (_agreed.TryGetValue(sale.Id, out var agreed))
        {
            var dropped = sale.Facts.Dropped?.FirstOrDefault(d => d.Owner == _links.Account);
            bool isLeftOut = dropped is { MayReturn: false } || (sale.Agreed is { } terms && !terms.Consents.ContainsKey(_links.Account));
            return (
                sale.Facts.Stage switch
                {
                    _ when isLeftOut => RequestState.Finished,
                    SaleStage.Asking or SaleStage.Ordered => RequestState.Initiated,
                    SaleStage.Training => RequestState.InProgress,
                    _ => RequestState.Finished,
                },
                _tables.GetValueOrDefault(agreed.Table),
                isLeftOut ? dropped?.Reason ?? "There were enough others." : sale.Facts.Reason
            );
        }

        if (!sale.IsOpen)
        {
            return (RequestState.Finished, null, "It began without you.");
        }

        // A dataset whose policy allows the request goes before a larger one.
        var matching = _tables.Values.Where(t => t.Has(sale.Columns));
        var table = matching.MaxBy(t => (t.Rules.ObjectionTo(sale.Request) is null, t.Rows));
        if (table is null)
        {
            string? mismatch = Tables.Select(t => t.MismatchWith(sale.Columns)).FirstOrDefault(reason => reason is not null);
            return (RequestState.Waiting, null, mismatch ?? "You share no dataset with these columns.");
        }

        if (isDeclined)
        {
            return (RequestState.Declined, table, "You declined.");
        }

        if (table.Rules.ObjectionTo(sale.Request) is { } objection)
        {
            return (RequestState.Declined, table, objection);
        }

        if (table.Rows < 2 * sale.Columns.Names.Count)
        {
            return (
                RequestState.Waiting,
                table,
                $"This model needs {2 * sale.Columns.Names.Count} rows, and your dataset has {table.Rows}."
            );
        }

        return (RequestState.Ready, table, null);
    }

    /// <summary>Whether the owner can still take back a consent, or consent after declining.</summary>
    public bool MayChange(KnownSale sale)
    {
        if (AgreedTo(sale.Id) is { } agreed)
        {
            return sale.IsOpen && agreed.Draw is null;
        }

        return _declined.ContainsKey(sale.Id) && StateOf(sale, isDeclined: false).State == RequestState.Ready;
    }

    /// <summary>Declines a request, and takes back a consent to it. The owner can consent again while it is open.</summary>
    /// <exception cref="InvalidDataException">The sale has begun with the owner's consent.</exception>
    public void Decline(KnownSale sale)
    {
        using var scope = _deciding.EnterScope();
        var agreed = AgreedTo(sale.Id);
        if (agreed is not null && !MayChange(sale))
        {
            throw new InvalidDataException($"The sale has begun with your consent, which is now final. {HowToStayOut}");
        }

        _links.Folder.AddDeclined(sale.Id);
        _declined[sale.Id] = 0;
        if (agreed is not null)
        {
            // That consent may have been the one by which the rules agree to this buyer's later orders.
            _links.Folder.RemoveBuyer(sale.Request.Buyer);
            TakeBack(agreed);
        }
    }

    /// <summary>Whether a person has declined a request.</summary>
    public bool HasDeclined(KnownSale sale) => _declined.ContainsKey(sale.Id);

    /// <summary>Consents to a request on the user's behalf, also to one that was declined.</summary>
    /// <exception cref="InvalidDataException">The request is not open to this owner, or its rows are unsuitable.</exception>
    public Task AgreeAsync(KnownSale sale, CancellationToken stop) => AgreeAsync(sale, isUnasked: false, stop);

    private async Task AgreeAsync(KnownSale sale, bool isUnasked, CancellationToken stop)
    {
        var table = ReadyTable(sale, isUnasked);
        sale.Request.CheckKeyProof();
        var rows = table.RowsFor(_links.Folder.RowsOf(table.Id), sale.Request, sale.Columns);
        RowCheck.Require(sale.Columns, rows);
        if (!await _links.Wallet.CanPayAsync(0, ModelEscrow.OwnerGas, stop))
        {
            throw new InvalidDataException($"Your account cannot pay this sale's transaction fees. Send Ether to {_links.Account}.");
        }

        var terms = OwnerConsent.Of(sale.Facts.Request, _links.Account, _links.Name, table.Salt, rows);
        terms = table.WithoutDuplicates(terms, rows.Rows.Count);
        _ = _links.EscrowOf(sale.Request);
        string secret = RoleDraw.SecretOf(table.Salt.Span, sale.Facts.Request);
        terms = terms with { LeastPay = table.Rules.LeastPay, Draw = RoleDraw.CommitmentTo(secret) };
        var consent = SignedText.Of(terms, MarketJson.Default.OwnerConsent, _links.Key);
        var agreed = new AgreedSale(sale.Id, table.Id, consent);

        lock (_deciding)
        {
            // Reading the rows takes time, in which the owner may have decided otherwise.
            if (!ReferenceEquals(ReadyTable(sale, isUnasked), table))
            {
                throw new InvalidDataException("Your datasets or their rules have just changed. Read the request again.");
            }

            // Persist before sending, so that a crash cannot lose a consent that the market has.
            _links.Folder.Keep(sale.Facts);
            _links.Folder.Keep(agreed);
            _agreed[sale.Id] = agreed;
            _links.Folder.AddBuyer(sale.Request.Buyer);
            if (_declined.TryRemove(sale.Id, out _))
            {
                _links.Folder.RemoveDeclined(sale.Id);
            }
        }

        try
        {
            await _links.Client.AgreeAsync(sale.Id, consent, stop);
        }
        catch (MarketAwayException e) when (!isUnasked)
        {
            throw new MarketAwayException($"Your consent holds, and is sent when the market answers again. {e.Message}", e);
        }
    }

    /// <summary>
    /// Handles a sale update without the user: consents where the policy allows, and resends a lost consent. A request that carries a
    /// warning always needs a person.
    /// </summary>
    public async Task ReactAsync(KnownSale sale, CancellationToken stop)
    {
        if (_agreed.TryGetValue(sale.Id, out var agreed))
        {
            bool isLost = sale.IsOpen && !sale.Facts.Consents.Contains(agreed.Consent);
            if (isLost && _tables.ContainsKey(agreed.Table))
            {
                await _links.Client.AgreeAsync(sale.Id, agreed.Consent, stop);
            }
        }
        else if (MayAgreeUnasked(sale))
        {
            await AgreeAsync(sale, isUnasked: true, stop);
        }
    }

    /// <summary>This owner's consent to a sale; null if it gave none.</summary>
    public AgreedSale? AgreedTo(string sale) => _agreed.GetValueOrDefault(sale);

    /// <summary>The rows to which a consent committed.</summary>
    /// <exception cref="InvalidDataException">The dataset has changed.</exception>
    public PreparedRows RowsOf(KnownSale sale, AgreedSale agreed)
    {
        var table = TableOf(agreed);
        string path = _links.Folder.RowsOf(table.Id);
        var consent = agreed.Consent.Read(MarketJson.Default.OwnerConsent, c => c.Owner);
        var rows = table.RowsFor(path, sale.Request, sale.Columns);
        return consent.Data.Span.SequenceEqual(DataHash.Of(table.Salt.Span, rows))
            ? rows
            : throw new InvalidDataException("The dataset's file has changed since its owner agreed.");
    }

    /// <summary>Reveals the secret for one set of consents only. A second draw would let the server choose the outcome.</summary>
    public SaleAnswer Reveal(KnownSale sale, DrawQuestion question)
    {
        lock (_deciding)
        {
            if (AgreedTo(sale.Id) is not { } agreed)
            {
                return new RefusalAnswer("It has taken back its consent.");
            }

            string draw = RoleDraw.IdOf(question.Consents);
            if (!question.Consents.Contains(agreed.Consent) || (agreed.Draw ?? draw) != draw)
            {
                return new RefusalAnswer("The roles were already drawn among other owners.");
            }

            _links.Folder.Keep(agreed = agreed with { Draw = draw });
            _agreed[sale.Id] = agreed;
            return new DrawAnswer(RoleDraw.SecretOf(TableOf(agreed).Salt.Span, sale.Facts.Request));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Listings.Dispose();

    /// <summary>Before the first contact, calls cannot be signed. The worker announces all datasets after it.</summary>
    private Task AnnounceAsync(CancellationToken stop) => _links.HasMet ? Listings.AnnounceIfReachableAsync(stop) : Task.CompletedTask;

    /// <summary><see cref="OwnRefusals"/> tells the market.</summary>
    private void TakeBack(AgreedSale agreed)
    {
        _links.Folder.Forget(agreed);
        _agreed.TryRemove(agreed.Sale, out _);
    }

    private void Forget(string table)
    {
        using var scope = _deciding.EnterScope();
        if (_tables.TryGetValue(table, out var withdrawn))
        {
            _links.Folder.Forget(withdrawn);
            _tables.TryRemove(table, out _);
        }
    }

    /// <summary>The dataset with which this owner can consent now. Only a person can overrule a refusal.</summary>
    private OwnTable ReadyTable(KnownSale sale, bool isUnasked)
    {
        var (state, table, why) = StateOf(sale, isDeclined: isUnasked && _declined.ContainsKey(sale.Id));
        if (state != RequestState.Ready)
        {
            throw new InvalidDataException(why ?? "You have agreed already.");
        }

        if (isUnasked && table!.Rules.AsksAlways)
        {
            throw new InvalidDataException("Your rules now leave this request to a person.");
        }

        return table!;
    }

    private bool MayAgreeUnasked(KnownSale sale)
    {
        if (sale.Request.Buyer == _links.Account || SaleWarnings.Of(sale.Request) is not null)
        {
            return false;
        }

        bool isAllowed = StateOf(sale) is { State: RequestState.Ready, Table.Rules.AsksAlways: false };
        return isAllowed && _links.Folder.KnownBuyers.Contains(sale.Request.Buyer);
    }

    private OwnTable TableOf(AgreedSale agreed) =>
        _tables.GetValueOrDefault(agreed.Table) ?? throw new InvalidDataException("The dataset was removed.");
}
