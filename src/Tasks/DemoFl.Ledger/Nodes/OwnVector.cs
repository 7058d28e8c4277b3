using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Computes a party's contribution once per block, because a second draw would spend privacy budget again.</summary>
internal sealed class OwnVector(LedgerNodeSettings settings)
{
    private readonly Lock _gate = new();
    private readonly LedgerBudget _budget = new(settings.Gate, settings.Terms, settings.Blocks, settings.Receipt);
    private (long Height, Contribution Vector)? _highest;

    /// <summary>
    /// Yields the signed vector. Under pseudonyms it is re-signed with successive issuers until the block commits, because peers may not
    /// reach the same issuer.
    /// </summary>
    /// <param name="state">State after the parent block.</param>
    /// <param name="isOver">Whether the block is committed.</param>
    /// <param name="stop">Cancels the enumeration.</param>
    public async IAsyncEnumerable<(Contribution Vector, Permit Permit)> MakeAsync(
        LedgerState state,
        Func<bool> isOver,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        if (!settings.Terms.HasData(settings.Holder.Place))
        {
            yield break;
        }

        var (made, permit) = LoadOrMake(state);
        if (!settings.Terms.HasPseudonyms || made.By is not null)
        {
            yield return (made, permit);
        }

        if (!settings.Terms.HasPseudonyms)
        {
            yield break;
        }

        int holders = settings.Terms.Holders.Length;
        for (int turn = 0; !isOver(); turn++)
        {
            var signed = await AdmitAsync((int)((state.Height + turn) % holders), state.Last, made.Vector, stop);
            if (signed is not null)
            {
                lock (_gate)
                {
                    settings.Memory.SaveOwn(state.Last, signed);
                }

                yield return (signed, permit);
                await Task.Delay(2 * settings.Patience, settings.Clock, stop);
            }
            else if (turn % holders == holders - 1)
            {
                await Task.Delay(settings.Beat, settings.Clock, stop);
            }
        }
    }

    private (Contribution Vector, Permit Permit) LoadOrMake(LedgerState state)
    {
        lock (_gate)
        {
            var stored = settings.Memory.FindOwn(state.Last);
            var own = stored ?? Make(state);
            var permit = Permit.ForGradient(settings.Gate, state.Height + 1, MemoryMarshal.AsBytes(own.Vector.AsSpan()));
            if (stored is null && !settings.Terms.HasPseudonyms)
            {
                settings.Memory.SaveOwn(state.Last, own);
            }

            _highest = _highest?.Height > state.Height ? _highest : (state.Height, own);
            return (own, permit);
        }
    }

    private Contribution Make(LedgerState state)
    {
        // A total epsilon covers one gradient per height, so after a reorganisation the party repeats a vector that is public already.
        if (settings.Terms.Schedule is not null && _highest is var (height, vector) && height >= state.Height)
        {
            return settings.Holder.Repeat(vector, state.Last);
        }

        var charged = _budget.Charge(settings.Blocks - state.Height);
        charged.Require(Payload.Charged, run: default, new Round((ulong)state.Height + 1));
        return settings.Holder.Contribute(state);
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
        var answer = await settings.Ways.AskPassAsync(issuer, last, request.Blinded, stop);
        if (answer is null || request.Open(answer.Signature.Span) is not { } token)
        {
            return null;
        }

        return Contribution.Under(new Pseudonym(round, key.PublicKey, token), vector, last, key);
    }
}
