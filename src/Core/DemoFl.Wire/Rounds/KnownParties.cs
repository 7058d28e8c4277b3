using System.Collections.Immutable;
using DemoFl.Protocol;
using Google.Protobuf;
using Frame = DemoFl.V1.ServerFrame;

namespace DemoFl.Wire;

/// <summary>
/// Delta encoding of a round's party list. Thousands of ids outweigh a small model and change little between rounds, so nodes that have the
/// previous list get only removals and additions. The signature covers the full list, which detects any mismatch.
/// </summary>
internal static class KnownParties
{
    /// <summary>A round-opening frame with the full list, for nodes without the previous one.</summary>
    /// <param name="opened">The frame that lists its participants.</param>
    /// <param name="parties">The round's parties, sorted by id.</param>
    public static Frame Told(Frame opened, ImmutableArray<NodeId> parties) => Told(opened, new V1.PartyChanges { Come = Packed(parties) });

    /// <summary>The frame with a delta against the previous round on the same stream; null if that saves little.</summary>
    /// <param name="opened">The frame that lists its participants.</param>
    /// <param name="parties">The round's parties, sorted by id.</param>
    /// <param name="before">The previous round's parties, sorted by id.</param>
    public static Frame? Told(Frame opened, ImmutableArray<NodeId> parties, ImmutableArray<NodeId> before)
    {
        var gone = new List<uint>();
        var come = new List<NodeId>();
        for (int i = 0, j = 0; i < before.Length || j < parties.Length; )
        {
            int order;
            if (i == before.Length)
            {
                order = 1;
            }
            else if (j == parties.Length)
            {
                order = -1;
            }
            else
            {
                order = before[i].Value.CompareTo(parties[j].Value);
            }

            if (order < 0)
            {
                gone.Add((uint)i);
            }
            else if (order > 0)
            {
                come.Add(parties[j]);
            }

            i += order <= 0 ? 1 : 0;
            j += order >= 0 ? 1 : 0;
        }

        return gone.Count + come.Count > parties.Length / 2
            ? null
            : Told(
                opened,
                new V1.PartyChanges
                {
                    SinceLast = true,
                    Gone = { gone },
                    Come = Packed([.. come]),
                }
            );
    }

    /// <summary>The frame for nodes that fetch the list separately.</summary>
    /// <param name="opened">The frame that lists its participants.</param>
    public static Frame ToFetch(Frame opened) => Told(opened, new V1.PartyChanges { ToFetch = true });

    /// <summary>Restores a round request's full party list.</summary>
    /// <exception cref="WireFormatException">The delta does not fit the previous list.</exception>
    internal static RoundOrder Complete(RoundOrder order, V1.PartyChanges? changes, ImmutableArray<NodeId> before)
    {
        if (changes is null)
        {
            return order;
        }

        var come = Unpacked(changes.Come.Span);
        var parties = changes.SinceLast ? After(before, changes.Gone, come) : come;
        return parties.Length <= WireLimits.MaxParties
            ? order with
            {
                Participants = parties,
            }
            : throw new WireFormatException($"A round must have at most {WireLimits.MaxParties} parties, not {parties.Length}.");
    }

    private static Frame Told(Frame opened, V1.PartyChanges changes)
    {
        var told = new Frame { Head = opened.Head, Changes = changes };
        if (opened.RoundOpened is { } spec)
        {
            told.RoundOpened = spec.Clone();
            told.RoundOpened.Participants.Clear();
        }
        else
        {
            told.SubjectOpened = opened.SubjectOpened.Clone();
            told.SubjectOpened.Participants.Clear();
        }

        return told;
    }

    private static ImmutableArray<NodeId> After(ImmutableArray<NodeId> before, IEnumerable<uint> allGone, ImmutableArray<NodeId> come)
    {
        var parties = ImmutableArray.CreateBuilder<NodeId>(before.Length + come.Length);
        int kept = 0,
            added = 0;
        foreach (uint gone in allGone.Append((uint)before.Length))
        {
            if (gone < kept || gone > before.Length)
            {
                throw new WireFormatException($"party_changes.gone must be ascending indices among {before.Length} parties.");
            }

            for (; kept < gone; kept++)
            {
                for (; added < come.Length && come[added].Value < before[kept].Value; added++)
                {
                    parties.Add(come[added]);
                }

                parties.Add(before[kept]);
            }

            kept++;
        }

        parties.AddRange(come.AsSpan()[added..]);
        return parties.DrainToImmutable();
    }

    private static ByteString Packed(ImmutableArray<NodeId> parties)
    {
        byte[] ids = new byte[parties.Length * Hash256.Size];
        for (int i = 0; i < parties.Length; i++)
        {
            parties[i].Value.CopyTo(ids.AsSpan(i * Hash256.Size));
        }

        return UnsafeByteOperations.UnsafeWrap(ids);
    }

    private static ImmutableArray<NodeId> Unpacked(ReadOnlySpan<byte> ids)
    {
        var parties =
            ids.Length % Hash256.Size == 0 && ids.Length <= WireLimits.MaxParties * Hash256.Size
                ? new NodeId[ids.Length / Hash256.Size]
                : throw new WireFormatException($"party_changes.come must be at most {WireLimits.MaxParties} ids, not {ids.Length} bytes.");
        for (int i = 0; i < parties.Length; i++)
        {
            parties[i] = new NodeId(new Hash256(ids.Slice(i * Hash256.Size, Hash256.Size)));
        }

        return System.Runtime.InteropServices.ImmutableCollectionsMarshal.AsImmutableArray(parties);
    }
}
