using DemoFl.Market;

namespace DemoFl.Marketplace.Desk;

/// <summary>Takes a sale from consents to payment: readiness check, draw of roles, and the buyer's order.</summary>
internal sealed class SaleOpening(SaleContext sale, Wallet aggregator)
{
    /// <exception cref="SaleFailedException">The sale cannot start.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        while (await sale.WhenAsync(IsDue, stop) is { Stage: SaleStage.Asking, IsClosed: false } open)
        {
            await CloseAsync(open.Consents, stop);
        }

        if (sale.Facts is not { Stage: SaleStage.Asking, Consents: var consents })
        {
            return;
        }

        OwnerConsent[] owners = [.. consents.Select(c => c.ReadConsent())];
        var draws = await sale.AskAllAsync<DrawAnswer>(owners.Select(o => o.Owner), new DrawQuestion(consents), stop);
        if (owners.Where((owner, i) => RoleDraw.CommitmentTo(draws[i].Secret) != owner.Draw).FirstOrDefault() is { } wrong)
        {
            throw new SaleFailedException($"{wrong.Name} revealed a secret that does not match its commitment.");
        }

        string[] secrets = [.. draws.Select(d => d.Secret)];
        await sale.AskAllAsync<DoneAnswer>([sale.Request.Buyer], new PayQuestion(consents, secrets), stop);
        if (sale.Facts.Stage == SaleStage.Asking)
        {
            throw new SaleFailedException($"{sale.Request.BuyerName} did not pay.");
        }
    }

    private bool IsDue(SaleFacts facts) =>
        facts.Stage != SaleStage.Asking
        || facts.IsClosed
        || facts.Consents.Count >= (facts.StartsEarly ? ModelRequest.FewestOwners : sale.Request.Owners);

    /// <summary>Drops the owners that are not ready, and fixes the set of owners if enough remain.</summary>
    private async Task CloseAsync(IReadOnlyList<SignedText> consents, CancellationToken stop)
    {
        if (!await aggregator.CanPayAsync(0, ModelEscrow.GasFor(sale.Request.Owners), stop))
        {
            throw new SaleFailedException($"The market cannot pay transaction fees. Its operator must send Ether to {aggregator.Account}.");
        }

        var checks = await Task.WhenAll(consents.Select(c => CheckAsync(c.ReadConsent(), stop)));
        DroppedOwner[] dropped = [.. checks.OfType<DroppedOwner>()];
        await sale.AskAllAsync<DoneAnswer>([sale.Request.Buyer], new ReadyQuestion(), stop);
        sale.Change(facts =>
        {
            // Consents that arrived during the check take the free seats. Their owners verified their rows and funds just now.
            var ready = facts.Consents.Where(c => dropped.All(d => d.Owner != c.ReadConsent().Owner));
            SignedText[] left = [.. ready.Take(sale.Request.Owners)];
            return facts with
            {
                Consents = left,
                IsClosed = left.Length >= ModelRequest.FewestOwners,
                Dropped = dropped.Length == 0 ? facts.Dropped : [.. facts.Dropped ?? [], .. dropped],
            };
        });
    }

    private async Task<DroppedOwner?> CheckAsync(OwnerConsent owner, CancellationToken stop)
    {
        SaleAnswer? answer = null;
        try
        {
            answer = await sale.AskAsync(owner.Owner, new ReadyQuestion(), stop);
            answer.Expect<DoneAnswer>(owner.Name);
            return null;
        }
        catch (SaleFailedException e)
        {
            return new DroppedOwner(owner.Owner, e.Message, MayReturn: answer is null);
        }
    }
}
