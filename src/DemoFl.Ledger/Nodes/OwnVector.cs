using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using DemoFl.Identity;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Computes a party's contribution once per block, because a second draw would spend privacy budget again.</summary>
internal sealed class OwnVector(LedgerNodeSettings settings)
{
    /// <summary>
    /// Yields the signed vector. Under pseudonyms it is re-signed with successive issuers until the block commits, because peers may not
    /// reach the same issuer.
    /// </summary>
    /// <param name="state">State after the parent block.</param>
    /// <param name="isOver">Whether the block is committed.</param>
    /// <param name="stop">Cancels the enumeration.</param>
    public async IAsyncEnumerable<Contribution> MakeAsync(
        LedgerState state,
        Func<bool> isOver,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var saved = settings.Memory.FindOwn(state.Last);
        if (saved is not null)
        {
            yield return saved;
        }

        var made = saved ?? Made(state);
        if (!settings.Terms.HasPseudonyms)
        {
            if (saved is null)
            {
                settings.Memory.SaveOwn(state.Last, made);
                yield return made;
            }

            yield break;
        }

        int holders = settings.Terms.Holders.Length;
        for (int turn = 0; !isOver(); turn++)
        {
            var signed = await AdmitAsync((int)((state.Height + turn) % holders), state.Last, made.Vector, stop);
            if (signed is not null)
            {
                settings.Memory.SaveOwn(state.Last, signed);
                yield return signed;
                await Task.Delay(2 * settings.Patience, settings.Clock, stop);
            }
            else if (turn % holders == holders - 1)
            {
                await Task.Delay(settings.Beat, settings.Clock, stop);
            }
        }
    }

    private Contribution Made(LedgerState state)
    {
        settings.Charge?.Invoke(settings.Blocks - state.Height);
        var made = settings.Holder.Contribute(state);
        settings.Release?.Invoke(state.Height + 1, made);
        return made;
    }

    /// <summary>
    /// Signs the vector under a new pseudonym; null if the issuer does not answer or has already issued one to this party.
    /// </summary>
    private async Task<Contribution?> AdmitAsync(int issuer, Hash256 last, ImmutableArray<long> vector, CancellationToken stop)
    {
        if (
            await settings.Ways.AskPassAsync(issuer, last, default, stop) is not { Key: var round }
            || round.Issuer != issuer
            || !round.IsGenuine(settings.Terms, last)
        )
        {
            return null;
        }

        using var key = IdentityKey.Create();
        var request = new BlindRequest(round.PublicKey, key.PublicKey.ToArray());
        return
            await settings.Ways.AskPassAsync(issuer, last, request.Blinded, stop) is { } answer
            && request.Open(answer.Signature.Span) is { } token
            ? Contribution.Under(new Pseudonym(round, key.PublicKey, token), vector, last, key)
            : null;
    }
}
