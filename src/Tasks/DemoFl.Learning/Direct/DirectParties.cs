using System.Buffers.Binary;
using System.Globalization;
using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning.Direct;

/// <summary>
/// The parties of a run without the protocol, by their index from 0. Nothing is asked about a party until a round has drawn it.
/// </summary>
internal abstract class DirectParties
{
    public abstract int Count { get; }

    /// <summary>The name of a party whose trainer cannot compute the gradients of L-BFGS; null if all can.</summary>
    public virtual string? WithoutGradients => null;

    /// <summary>The ids ascend with the index, as those of a local run do, and differ in the digits that people see.</summary>
    public static NodeId IdOf(int party)
    {
        Span<byte> bytes = stackalloc byte[Hash256.Size];
        BinaryPrimitives.WriteInt32BigEndian(bytes, party + 1);
        return new NodeId(new Hash256(bytes));
    }

    public static int IndexOf(NodeId id)
    {
        Span<byte> bytes = stackalloc byte[Hash256.Size];
        id.Value.CopyTo(bytes);
        return BinaryPrimitives.ReadInt32BigEndian(bytes) - 1;
    }

    /// <summary>The same for an id as events show it; null for any other text.</summary>
    public static int? IndexOf(string id)
    {
        var digits = id.AsSpan(0, Math.Min(id.Length, 2 * sizeof(int)));
        return int.TryParse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out int number) && number > 0 ? number - 1 : null;
    }

    public abstract string NameOf(int party);

    /// <summary>The party at a position in the order from which rounds sample.</summary>
    public virtual int InDrawOrder(int position) => position;

    /// <summary>Sets up those of a round's parties that no earlier round has drawn.</summary>
    public virtual Task AdmitAsync(IReadOnlyList<int> parties, CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>An admitted party's handler of a round. Thread-safe.</summary>
    /// <exception cref="NoAnswerException">It has none.</exception>
    public abstract IPartySubject SubjectOf(int party, RoundOrder order);

    /// <summary>Does some work for each party, for as many at once as suits them.</summary>
    public virtual Task ForEachAsync(IReadOnlyList<int> parties, Func<int, Task> work, CancellationToken cancellation) =>
        Parallel.ForEachAsync(parties, cancellation, async (party, _) => await work(party));

    /// <summary>The reason why a failure costs a party its round; null if it ends the run. Thread-safe.</summary>
    public virtual Decline? DeclineOf(int party, RoundOrder order, Exception failure) =>
        failure switch
        {
            NoAnswerException refusal => new Decline(refusal.Cause, refusal.Message),
            NonFiniteUpdateException or TrainingDivergedException => DropReasons.Of(DeclineCause.NotFinite),
            _ => null,
        };
}
