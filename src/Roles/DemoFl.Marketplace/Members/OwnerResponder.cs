using System.Collections.Concurrent;
using System.Numerics;
using DemoFl.Market;

namespace DemoFl.Marketplace.Members;

/// <summary>Answers the server's requests in sales to which an owner has consented. Thread-safe.</summary>
internal sealed class OwnerResponder(MemberContext links, OwnerSide owner)
{
    private readonly ConcurrentDictionary<string, Lazy<(SigningTrainer? Trainer, SaleValidator? Validator)>> _roles = [];

    /// <summary>Releases a finished sale's rows.</summary>
    public void Forget(string sale) => _roles.TryRemove(sale, out _);

    public async Task<SaleAnswer> AnswerAsync(KnownSale sale, SaleQuestion question, CancellationToken stop)
    {
        if (owner.AgreedTo(sale.Id) is not { } agreed)
        {
            return new RefusalAnswer("It has not agreed to this sale.");
        }

        switch (question, sale.Agreed)
        {
            case (ReadyQuestion, _):
                _ = owner.RowsOf(sale, agreed);
                return await links.Wallet.CanPayAsync(0, ModelEscrow.OwnerGas, stop)
                    ? new DoneAnswer()
                    : new RefusalAnswer("Its account cannot pay the transaction fees.");
            case (DrawQuestion draw, _):
                return owner.Reveal(sale, draw);
            case (AcceptQuestion, { } terms) when IsAgreed(terms, agreed):
                await links
                    .EscrowOf(terms.Request)
                    .AcceptAsync(links.Wallet, await RequireAsync(terms, ModelMarket.Stage.Offered, stop), stop);
                return new DoneAnswer();
            case (_, { } terms) when IsAgreed(terms, agreed):
                return await ComputeAsync(sale, terms, agreed, question, stop);
            default:
                return new RefusalAnswer("The terms differ from its consent or from the draw.");
        }
    }

    private static bool IsAgreed(Sale terms, AgreedSale agreed) =>
        terms.Terms.Consents.Contains(agreed.Consent) && agreed.Draw == RoleDraw.IdOf(terms.Terms.Consents);

    /// <summary>Derives the order's ID from the terms, never from the server's word, and requires that it is funded.</summary>
    /// <exception cref="MarketAwayException">The order has not reached the stage on this member's node, which may lag.</exception>
    private async Task<BigInteger> RequireAsync(Sale terms, ModelMarket.Stage least, CancellationToken stop)
    {
        BigInteger id = EscrowOrder.Of(terms).Id();
        var stage = await links.EscrowOf(terms.Request).Funds.StageOfAsync(id, stop);
        if (stage < least)
        {
            throw new MarketAwayException("Waiting for a sale's payment to appear in the contract.");
        }

        if (stage > ModelMarket.Stage.Training)
        {
            throw new SaleFailedException("The order is no longer open in the contract.");
        }

        return id;
    }

    private async Task<SaleAnswer> ComputeAsync(
        KnownSale sale,
        Sale terms,
        AgreedSale agreed,
        SaleQuestion question,
        CancellationToken stop
    )
    {
        if (!_roles.ContainsKey(sale.Id))
        {
            await RequireAsync(terms, ModelMarket.Stage.Training, stop);
        }

        var role = _roles.GetOrAdd(sale.Id, _ => new(() => RoleIn(terms, owner.RowsOf(sale, agreed))));
        var (trainer, validator) = role.Value;
        return question switch
        {
            TrainQuestion train when trainer is not null => trainer.Answer(train),
            AttestQuestion step when trainer is not null => trainer.Answer(step),
            ErrorsQuestion errors when validator is not null => validator.Answer(errors),
            CompleteQuestion complete when validator is not null => validator.Answer(complete),
            ConfirmQuestion confirm when validator?.Agrees(confirm) == true => await ReportAsync(terms, confirm.Found, stop),
            _ => new RefusalAnswer("The request does not apply to this owner's role, or the buyer did not sign the results."),
        };
    }

    private (SigningTrainer?, SaleValidator?) RoleIn(Sale terms, PreparedRows rows) =>
        terms.Terms.Trainers.Contains(links.Account)
            ? (new SigningTrainer(terms, links.Key, rows), null)
            : (null, new SaleValidator(terms, links.Key, rows));

    private async Task<ConfirmAnswer> ReportAsync(Sale terms, Findings found, CancellationToken stop)
    {
        await links.EscrowOf(terms.Request).ReportAsync(links.Wallet, EscrowOrder.Of(terms).Id(), found, stop);
        return new ConfirmAnswer("");
    }
}
