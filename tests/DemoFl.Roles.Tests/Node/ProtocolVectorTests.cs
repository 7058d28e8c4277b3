using System.Text.Json;
using DemoFl.Channels;
using DemoFl.Sharing;
using Google.Protobuf;
using Contribution = DemoFl.Protocol.Contribution;
using SignedDigest = DemoFl.Protocol.SignedDigest;

namespace DemoFl.Node.Tests;

/// <summary>
/// Checks the test vectors in docs/protocol-vectors.json against this code. Changing signed bytes, key labels or masks breaks every
/// existing node and needs a new protocol version.
/// </summary>
public sealed class ProtocolVectorTests
{
    private const string Signer =
        "3059301306072a8648ce3d020106082a8648ce3d030107034200049a02b1b84f855e89da9bb2799fff95e5f55427af7284"
        + "7980e0ecdee7e0bf159de5a91efeb5ea860aa7b24ac59bc8c5509eae76dda2d1c6efea83728ab2d39f6a";

    private const string Signed =
        "0939e2288609fbd4c1b1b607e20525188e896ac50c6903bab9244694b45078662ee3386886130519710c17093aa8887f5d4f1b1f27906be5fb3e7ad305631bb5";

    private static readonly JsonSerializerOptions Format = new() { WriteIndented = true };
    private static readonly RunId Run = new(new UInt128(0x0001020304050607, 0x08090a0b0c0d0e0f));
    private static readonly Incarnation Life = new(new UInt128(1, 2));
    private static readonly NodeId[] Nodes =
    [
        .. Enumerable.Range(1, 3).Select(i => new NodeId(Hash256.Of([(byte)i]))).OrderBy(n => n.Value),
    ];
    private static readonly LeaderSet Leaders = new(
        Run,
        new Term(5),
        [new Seat(new Slot(0), Nodes[1], Life, new Term(4)), new Seat(new Slot(1), Nodes[0], new Incarnation(3), new Term(5))]
    );

    private static readonly KeyOffer Offer = new(
        Run,
        new Term(4),
        new Slot(0),
        Nodes[1],
        Life,
        new Round(7),
        Enumerable.Repeat((byte)4, 65).ToArray()
    )
    {
        EncapsulationKey = Enumerable.Repeat((byte)6, 1184).ToArray(),
    };
    private static readonly KeyAnswer Answer = new(Hash256.Of(Offer.Statement()), Nodes[2], Life, Enumerable.Repeat((byte)5, 65).ToArray())
    {
        Ciphertext = Enumerable.Repeat((byte)7, 1088).ToArray(),
    };
    private static readonly Credentials Somebody = new("ada", Convert.FromHexString(Signer), default);
    private static readonly RoundSpec Spec = new(
        Run,
        new Round(9),
        Hash256.Of([9]),
        Layout.Masked,
        new EncodingRules(32, 0.5, 1000, 20, 1.0 / 1024, 1024),
        new TrainingPlan(
            "mlp:16",
            100,
            2,
            32,
            0.05,
            0.9,
            0.001,
            ulong.MaxValue,
            0.25,
            new ServerStep(ServerMethod.Adam, 0.01, 0.9, 0.99, 0.001)
        ),
        [.. Nodes],
        3,
        TimeSpan.FromSeconds(120),
        TimeSpan.FromMilliseconds(1500)
    )
    {
        Details = new RoundDetails(RoundPurpose.Update, Index: 8, Rounds: 20, Tensors: 2)
        {
            IsExact = true,
            Limits = new([3, -2]),
            Metrics = new(["dice"]),
        },
        HasChecksum = true,
        Path = ReleasePath.Locked,
    };

    private static readonly RoundSpec OfTables = Spec with
    {
        Training = Spec.Training with { Table = Hash256.Of([11]) },
        HasFixedParties = true,
    };

    private static readonly RoundSpec Compressed = Spec with
    {
        Encoding = Spec.Encoding with { RingBits = 8, IsRotated = true },
        Training = Spec.Training with { Dimension = 11 },
        Details = new RoundDetails(RoundPurpose.Update, Index: 8, Rounds: 20, Tensors: 2),
    };

    private static readonly SubjectOrder Question = new(
        Run,
        new Round(10),
        new SubjectTerms("histogram", Hash256.Of([10]), 22),
        Layout.Masked,
        [.. Nodes],
        3,
        TimeSpan.FromSeconds(120),
        TimeSpan.FromSeconds(30)
    )
    {
        HasChecksum = true,
        Path = ReleasePath.Locked,
    };

    private static readonly SubjectOrder Noised = Question with
    {
        Terms = Question.Terms with { Noise = new NoiseTerms(12_345_678, 40, 0.5, PrivacyUnit.Record) },
    };

    private static readonly PartySet Uploaded = new(Nodes.Select((n, i) => new Contribution(n, Hash256.Of([(byte)(20 + i)]))));

    [Fact]
    public void Vectors_Published_AreWhatTheCodeComputes()
    {
        string file = Path.Combine(Repository.Root, "docs", "protocol-vectors.json");
        string computed = JsonSerializer.Serialize(Vectors(), Format) + "\n";
        if (!File.Exists(file) || File.ReadAllText(file) != computed)
        {
            string other = Path.Combine(Path.GetTempPath(), "protocol-vectors.json");
            File.WriteAllText(other, computed);
            Assert.Fail(
                $"{file} is not what the code computes, which is in {other}. Nodes that were written by the page would no longer take part."
            );
        }
    }

    private static Dictionary<string, object> Vectors()
    {
        byte[] join = new JoinStatement(JoinStatement.CurrentVersion, Run, Hash256.Of([1]), default, Nodes[0], Life).Statement();
        Assert.True(Signature.Verify(Convert.FromHexString(Signer), JoinStatement.Domain, join, Convert.FromHexString(Signed)));
        return new Dictionary<string, object>
        {
            ["statements"] = new[]
            {
                Of("LeaderSet", Records.ToWire(Leaders, default), Leaders.Statement()),
                Of("KeyOffer", Records.ToWire(new SignedOffer(Offer, Somebody, default)), Offer.Statement()),
                Of("KeyAnswer", Records.ToWire(new SignedAnswer(Answer, Somebody, default)), Answer.Statement()),
                Of("RoundSpec", RoundSpecs.ToWire(Spec, default), Spec.Statement()),
                Of("RoundSpec", RoundSpecs.ToWire(OfTables, default), OfTables.Statement()),
                Of("RoundSpec", RoundSpecs.ToWire(Compressed, default), Compressed.Statement()),
                Of("SubjectOrder", SubjectOrders.ToWire(Question, default), Question.Statement()),
                Of("SubjectOrder", SubjectOrders.ToWire(Noised, default), Noised.Statement()),
                Of("RoundDigest", Records.ToWire(Digest()).Digest, Digest().Digest.Statement()),
                Of("Replacement", Records.ToWire(new SignedReplacement(new Slot(1), Agreed(), default)).Replacement, Agreed().Statement()),
                Of("HoldingsAsked", Asked(), Uploaded.UploadStatement(Run, new Round(9), new Attempt(1))),
            },
            ["signature"] = new
            {
                public_key = Signer.ToLowerInvariant(),
                domain = JoinStatement.Domain,
                statement = Hex(join),
                signature = Signed.ToLowerInvariant(),
            },
            ["channel"] = Sealed(),
            ["mask"] = Masked(),
            ["encoding"] = Encoded(),
            ["rotated"] = Rotated(),
        };
    }

    private static object Of(string message, IMessage wire, byte[] statement) =>
        new
        {
            message,
            wire = Hex(wire.ToByteArray()),
            statement = Hex(statement),
            sha256 = Hex(Hash256.Of(statement).ToArray()),
        };

    private static SignedDigest Digest() =>
        new(
            new Slot(1),
            new RoundDigest(Run, new Term(5), new Round(9), new Attempt(1), Spec.Digest, Leaders.Digest, Uploaded.Digest),
            default
        );

    private static Replacement Agreed() =>
        new(Run, new Round(9), new Term(6), new Slot(0), Nodes[2], Life, Hash256.Of(Offer.Statement()), Leaders.Digest);

    private static V1.HoldingsAsked Asked() =>
        ServerFrames
            .ToWire(new ServerMessage.HoldingsAsked(new Round(9), new Attempt(1), Uploaded, ByLeaders: false), Run, (_, _) => [])
            .HoldingsAsked;

    private static object Sealed()
    {
        byte[] secret = [.. Hash256.Of([30]).ToArray(), .. Hash256.Of([31]).ToArray()];
        var transcript = KeyAnswer.Transcript(Offer.Statement(), Answer.Statement());
        using var party = new PairChannel(secret, transcript.ToArray(), ChannelRole.Party, firstRound: 7);
        using var holder = new PairChannel(secret, transcript.ToArray(), ChannelRole.Holder, firstRound: 7);
        byte[] place = new SealContext(
            Run,
            default,
            new Round(9),
            default,
            Nodes[2],
            Nodes[1],
            new Slot(0),
            SealedKind.Announcement
        ).Statement();
        byte[] mask = MaskContext.Statement(Run, new Round(9), new Slot(0), new Nonce(Hash256.Of([31])), Leaders.Digest, Spec.Digest);
        byte[] seed = new byte[MaskSeed.Size];
        holder.DeriveSeed(9, mask, seed);
        return new
        {
            secret = Hex(secret),
            transcript = Hex(transcript.ToArray()),
            first_round = 7,
            round = 9,
            place = Hex(place),
            plaintext = "00ff",
            party_seals_first = Hex(party.Seal(9, place, [0, 255]).Ciphertext),
            holder_seals_first = Hex(holder.Seal(9, place, [0, 255]).Ciphertext),
            mask_place = Hex(mask),
            seed = Hex(seed),
        };
    }

    private static object Masked()
    {
        var vector = new RingVector(RingWidth.Bits32, 5);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        using var seed = new MaskSeed(Hash256.Of([32]).ToArray());
        Mask.Subtract(seed, vector, lanes);
        return new
        {
            seed = Hex(Hash256.Of([32]).ToArray()),
            ring_bits = 32,
            zeros = 5,
            masked = Hex(vector.Memory.ToArray()),
            lanes = Hex(lanes.Memory.ToArray()),
        };
    }

    private static object Encoded()
    {
        float[] delta = [0.25f, -0.125f, 3, -3, 1e-9f, 0];
        var encoding = new Sharing.Encoding(RingWidth.Bits32, 3, 0.5, 1000);
        var words = new RingVector(RingWidth.Bits32, delta.Length);
        var encoded = FixedPoint.EncodeDelta(new float[delta.Length], delta, encoding.Weight(500), encoding, new Half(), words);
        return new
        {
            delta,
            samples = 500,
            max_sample_count = 1000,
            clip = 0.5,
            ring_bits = 32,
            parties = 3,
            rounding = 0.5,
            words = Hex(words.Memory.ToArray()),
            clipped = encoded.ClippedCount,
        };
    }

    /// <summary>Two overlapping blocks of 8 values, with no error feedback and deterministic rounding.</summary>
    private static object Rotated()
    {
        float[] update = [0.0625f, -0.03125f, 0.125f, 0, 0.015625f, -0.0625f, 0.25f, 0.03125f, -0.125f, 0.0625f, 0.25f];
        var words = new RingVector(RingWidth.Bits8, update.Length);
        long clipped = new RotatedUpdates(Compressed).Encode([.. update], new float[update.Length], words);
        return new
        {
            run = Hex(Field.Of(Run).Span),
            update,
            clip = 0.5,
            ring_bits = 8,
            parties = 3,
            words = Hex(words.Memory.Span),
            clipped,
        };
    }

    private static string Hex(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(bytes);

    /// <summary>Rounds up if the fractional part exceeds one half.</summary>
    private sealed class Half : IRoundingSource
    {
        public void Fill(Span<byte> bytes)
        {
            for (int i = 0; i < bytes.Length; i++)
            {
                bytes[i] = (byte)(i % 4 == 3 ? 0x80 : 0);
            }
        }
    }
}
