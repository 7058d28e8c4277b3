using System.Security.Cryptography;
using DemoFl.Coordinator.Vectors;
using DemoFl.Protocol;
using DemoFl.Sharing;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Lab.Attack.Byzantine;

/// <summary>Replay attacks: feeds late and duplicate messages to the receiving code of a server and a leader.</summary>
internal static class Replays
{
    /// <summary>Sends each message and records whether it is rejected.</summary>
    /// <param name="played">A completed round whose messages are replayed.</param>
    public static IReadOnlyList<Replay> Of(AttackedRound played)
    {
        // Not round 1, so that a previous round exists.
        var open = played.Spec with { Round = new Round(7) };
        using var vectors = new VectorIntake(1 << 20, Path.GetTempPath());
        vectors.Open(open);
        var party = open.Participants[0];
        vectors.Accept(party, HeaderOf(open, open.Round));

        var (sender, leader, announcement) = played.Carried.First(m => m.Message.Kind == (uint)SealedKind.Announcement);
        var another = played.Parties.First(p => p.Id != sender && p.Id != leader).Id;
        var renumbered = announcement.Clone();
        renumbered.Sequence += 10;
        return
        [
            new("an update of the round before, sent again", "server", Refusal(() => vectors.Accept(party, HeaderOf(open, new Round(6))))),
            new("a second update in one round", "server", Refusal(() => vectors.Accept(party, HeaderOf(open, open.Round)))),
            new(
                "an update of somebody who is not in the round",
                "server",
                Refusal(() => vectors.Accept(new NodeId(Hash256.Of("nobody"u8)), HeaderOf(open, open.Round)))
            ),
            new("an announcement, sent again", "leader", played.ObjectionOf(leader, sender, announcement)),
            new("another party's announcement under one's own name", "leader", played.ObjectionOf(leader, another, renumbered)),
            new("an announcement of a round that is over", "leader", played.ObjectionAfterwards(leader, sender, renumbered)),
        ];
    }

    private static VectorHeader HeaderOf(Protocol.RoundSpec open, Round round) =>
        new()
        {
            Key = new VectorKey { Round = round.Value, Kind = VectorKinds.Of(open.Delivery)!.Value },
            ByteLength = (ulong)open.ByteLength,
            Lanes = Field.Of(new byte[Lanes.Count * sizeof(ulong)]),
            NonceHash = Field.Of(new Hash256(RandomNumberGenerator.GetBytes(Hash256.Size))),
        };

    private static string? Refusal(Action send)
    {
        try
        {
            send();
            return null;
        }
        catch (VectorRefusedException e)
        {
            return e.Message;
        }
    }
}

/// <summary>The outcome of a late or duplicate message.</summary>
/// <param name="Message">Description of the message.</param>
/// <param name="Receiver">The receiving role.</param>
/// <param name="Refusal">Reason for the rejection; null if the message was accepted.</param>
internal sealed record Replay(string Message, string Receiver, string? Refusal);
