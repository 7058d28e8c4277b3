using DemoFl.Protocol;
using DemoFl.Sharing.Replicated;

namespace DemoFl.Rounds;

/// <summary>
/// A task whose aggregate stays secret: three leaders hold additive shares of it and reveal only the result of a three-party computation.
/// </summary>
internal interface IJointSubject : IPartySubject
{
    /// <summary>Computes the round's public result at one leader. All three leaders return the same values.</summary>
    /// <param name="order">The round request.</param>
    /// <param name="content">The coordinator's broadcast for this round.</param>
    /// <param name="leader">This leader's side of the three-party computation.</param>
    /// <param name="summands">This leader's additive secret shares, in Z_2^64, of the sum of the parties' answers.</param>
    /// <param name="cancellation">Cancelled when the round ends.</param>
    /// <returns>At most as many values as an answer has.</returns>
    Task<long[]> ConcludeAsync(
        RoundOrder order,
        IRoundContent content,
        ReplicatedParty leader,
        long[] summands,
        CancellationToken cancellation
    );
}
