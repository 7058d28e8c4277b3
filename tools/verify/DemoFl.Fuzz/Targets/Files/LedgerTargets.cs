using DemoFl.Ledger;

namespace DemoFl.Fuzz;

/// <summary>Fuzz targets for ledger messages and files, which may be hostile or corrupt.</summary>
internal static class LedgerTargets
{
    private static readonly LedgerTerms Terms = TermsOf(hasPseudonyms: false),
        Hidden = TermsOf(hasPseudonyms: true);

    public static Target LedgerWords()
    {
        return new MessageTarget<V1.LedgerWord>("ledger-words", V1.LedgerWord.Parser, Seeds, RoundTrip);

        static IEnumerable<V1.LedgerWord> Seeds() => Messages().Select(m => Wire.LedgerWords.ToWire(2, m, new byte[64]));

        static V1.LedgerWord RoundTrip(V1.LedgerWord word)
        {
            var (holder, message, signature) = Wire.LedgerWords.FromWire(word);
            return Wire.LedgerWords.ToWire(holder, message, signature);
        }
    }

    public static Target LedgerBlocks() =>
        new FileBytesTarget("ledger-blocks", () => [BlockOf(Terms, null).ToBytes()], bytes => Block.Read(bytes, Terms).ToBytes());

    public static Target LedgerVectors() =>
        new FileBytesTarget(
            "ledger-vectors",
            () => [VectorOf(Hidden, SomePseudonym()).ToBytes()],
            bytes => Ledger.Contribution.Read(bytes, Hidden).ToBytes()
        );

    public static Target LedgerOutlines() =>
        new FileBytesTarget(
            "ledger-outlines",
            () => [BlockOutline.Of(BlockOf(Terms, null)).ToBytes()],
            bytes => BlockOutline.Read(bytes).ToBytes()
        );

    public static Target LedgerTermsFile() => new FileBytesTarget("ledger-terms", TermsFiles, bytes => LedgerTerms.Read(bytes).ToBytes());

    private static IEnumerable<byte[]> TermsFiles()
    {
        var schedule = new EpsilonSchedule(1, 5, true);
        var extended = Terms with { Hidden = [3], Epsilon = 0, Schedule = schedule };
        return [Terms.ToBytes(), Hidden.ToBytes(), extended.ToBytes()];
    }

    private static IEnumerable<BlockMessage> Messages()
    {
        var last = Hash256.Of([1]);
        var block = Hash256.Of([2]);
        return
        [
            new BlockMessage.Standing(last, 3, 1),
            new BlockMessage.Proposal(last, 3, 1, block, null),
            new BlockMessage.Proposal(last, 3, 1, block, 0),
            new BlockMessage.Vote(last, 3, 1, VoteStep.Prevote, block),
            new BlockMessage.Vote(last, 3, 1, VoteStep.Precommit, null),
            new BlockMessage.Found(last, 3, block, 70_000, 1_700_000_000_000),
        ];
    }

    private static Block BlockOf(LedgerTerms terms, Pseudonym? by)
    {
        var vector = VectorOf(terms, by);
        var head = new BlockHead(1, terms.Hash, 0, BlockHead.HashOf([vector]), Hash256.Of([3]));
        var first = new BlockSignature(0, new byte[64]);
        var second = new BlockSignature(1, new byte[64]);
        return new Block(head, [vector], 1, [first, second]);
    }

    private static Ledger.Contribution VectorOf(LedgerTerms terms, Pseudonym? by)
    {
        var values = Enumerable.Range(0, terms.Length).Select(i => (i - 2L) << (5 * i));
        int holder = by is null ? 1 : -1;
        return new Ledger.Contribution(holder, [.. values], new byte[64], by);
    }

    private static Pseudonym SomePseudonym()
    {
        var roundKey = new RoundKey(1, Samples.Filled(BlindSigner.Size, 9), new byte[64]);
        return new Pseudonym(roundKey, Samples.Filled(91, 3), Samples.Filled(BlindSigner.Size, 4));
    }

    private static LedgerTerms TermsOf(bool hasPseudonyms) =>
        new()
        {
            Holders =
            [
                new LedgerHolder("alice", [.. FixedIdentities.PublicKey.Span]),
                new LedgerHolder("bob", [.. FixedIdentities.Authority.PublicKey.ExportSubjectPublicKeyInfo()]),
            ],
            Columns = 5,
            Classes = 2,
            Epsilon = 0.5,
            HasPseudonyms = hasPseudonyms,
        };

    /// <summary>Accepted input must survive a round trip through its own encoding.</summary>
    private sealed class FileBytesTarget(string name, Func<IEnumerable<byte[]>> seeds, Func<byte[], byte[]> through)
        : Target(name, InputForm.Bytes)
    {
        public override IEnumerable<byte[]> Seeds() => seeds();

        public override string Read(byte[] input)
        {
            byte[] once = through(input);
            BrokenPromiseException.Unless(
                once.AsSpan().SequenceEqual(through(once)),
                "what was taken is something else when it is read back"
            );
            return $"{Shape.Order((ulong)once.Length)}";
        }

        public override bool IsRefusal(Exception e) => e is InvalidDataException;
    }
}
