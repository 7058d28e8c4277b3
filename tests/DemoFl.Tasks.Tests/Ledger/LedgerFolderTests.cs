using DemoFl.Protocol;

namespace DemoFl.Ledger.Tests;

/// <summary>A ledger can be verified from its files alone.</summary>
public sealed class LedgerFolderTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("demofl-ledger-");
    private readonly SyntheticLedger _made = new(byzantine: 1, epsilon: 1);

    private LedgerFolder Ledger => new(_folder.FullName);

    public static TheoryData<string, string> Breaches =>
        new()
        {
            { "vector", "has an invalid signature" },
            { "model", "its model does not match the one recomputed from its vectors" },
            { "signatures", "3 of 5 parties have signed it, but the quorum is 4" },
            { "twice", "its signatures are duplicated or out of order" },
            { "forged", "holder-4's signature is invalid" },
            { "order", "its vectors are missing, duplicated or out of order" },
            { "previous", "it does not extend the previous block" },
        };

    [Fact]
    public async Task Verify_ValidLedger_ReproducesTheModel()
    {
        var written = Keep((await _made.WriteAsync(6)).Blocks);
        var seen = Ledger.Verify().ToArray();
        Assert.Equal(7, seen.Length);
        Assert.Equal(written.Select(w => w.State.Last), seen.Skip(1).Select(s => s.State.Last));
        Assert.Equal(written[^1].State.Network.ToTensors(), seen[^1].State.Network.ToTensors());
    }

    [Theory]
    [MemberData(nameof(Breaches))]
    public async Task Verify_ChangedBlock_IsNamedWithWhatIsWrong(string breach, string complaint)
    {
        var written = (await _made.WriteAsync(3)).Blocks;
        var before = written[1].State;
        var block = written[2].Block;
        block = breach switch
        {
            "vector" => block with
            {
                Contributions = block.Contributions.SetItem(
                    1,
                    block.Contributions[1] with
                    {
                        Vector = block.Contributions[1].Vector.SetItem(0, 7),
                    }
                ),
            },
            "model" => Signed(block, block.Head with { Model = Hash256.Of([1]) }, [0, 1, 2, 3, 4]),
            "signatures" => Signed(block, block.Head, [2, 3, 4]),
            "twice" => Signed(block, block.Head, [2, 2, 2]),
            "forged" => Signed(block, block.Head, [0, 1, 2, 3, 4]) is var all
                ? all with
                {
                    Signatures = all.Signatures.SetItem(3, all.Signatures[3] with { Signature = all.Signatures[2].Signature }),
                }
                : all,
            "order" => block with { Contributions = block.Contributions.SetItem(1, block.Contributions[0]) },
            _ => Signed(block, block.Head with { Previous = before.Terms.Hash }, [0, 1, 2, 3, 4]),
        };
        Keep(written[..2]);
        Ledger.Add(block);
        var error = Assert.Throws<InvalidDataException>(() => Ledger.Verify().Last());
        Assert.Contains("00000003.block", error.Message, StringComparison.Ordinal);
        Assert.Contains(complaint, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("turns", false)]
    [InlineData("work", false)]
    [InlineData("turns", true)]
    public async Task And_AnyChangedByteOfABlock_IsRefused(string writers, bool hasPseudonyms)
    {
        using var made = new SyntheticLedger(holders: 3, writers: writers, hasPseudonyms: hasPseudonyms);
        byte[] original = (await made.WriteAsync(1)).Blocks[0].Block.ToBytes();
        var genesis = LedgerState.Begin(made.Terms);
        Assert.Equal(1, genesis.And(Block.Read(original, made.Terms)).Height);

        Assert.All(Enumerable.Range(0, original.Length), index =>
        {
            byte[] changed = [.. original];
            changed[index] ^= (byte)(1 << (index % 8));
            Assert.Throws<InvalidDataException>(() => genesis.And(Block.Read(changed, made.Terms)));
        });
    }

    [Fact]
    public async Task Verify_MissingOrDamagedFile_IsNamed()
    {
        Keep((await _made.WriteAsync(4)).Blocks);
        string second = Path.Combine(_folder.FullName, "00000002.block"),
            third = Path.Combine(_folder.FullName, "00000003.block");
        File.WriteAllBytes(third, File.ReadAllBytes(third)[..^10]);
        Assert.Contains(
            $"{third} is invalid: it is truncated or corrupt",
            Assert.Throws<InvalidDataException>(() => Ledger.Verify().Last()).Message,
            StringComparison.Ordinal
        );
        File.Delete(second);
        Assert.Contains(
            $"{second} is invalid: it is missing",
            Assert.Throws<InvalidDataException>(() => Ledger.Verify().Last()).Message,
            StringComparison.Ordinal
        );
    }

    /// <summary>Under proof of work, a reorganisation orphans blocks.</summary>
    [Fact]
    public async Task Add_AnotherBlockOfAHeight_TakesItsPlaceAndLosesNothing()
    {
        var written = Keep((await _made.WriteAsync(3)).Blocks);
        var other = (await _made.WriteAsync(1)).Blocks[0];
        Ledger.Add(other.Block);
        Assert.Equal(other.State.Last, Ledger.Verify().Last().State.Last);
        Assert.Equal(written.Count, Directory.GetFiles(Path.Combine(_folder.FullName, "forks")).Length);
    }

    public void Dispose()
    {
        _made.Dispose();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("terms.json")]
    [InlineData("00000001.block")]
    public async Task Add_AfterAFileWasRemoved_IsRefused(string file)
    {
        var written = (await _made.WriteAsync(4)).Blocks;
        Keep(written[..3]);
        File.Delete(Path.Combine(_folder.FullName, file));

        var error = Assert.Throws<IOException>(() => Ledger.Add(written[3].Block));

        Assert.Contains("has lost its terms or a block", error.Message, StringComparison.Ordinal);
    }

    private List<LedgerEvent.Added> Keep(List<LedgerEvent.Added> written)
    {
        Ledger.Begin(_made.Terms);
        written.ForEach(w => Ledger.Add(w.Block));
        return written;
    }

    private Block Signed(Block block, BlockHead head, int[] holders)
    {
        var vote = new BlockMessage.Vote(head.Previous, head.Height, block.Attempt, VoteStep.Precommit, head.Hash);
        return block with
        {
            Head = head,
            Signatures = [.. holders.Select(h => new BlockSignature(h, SignedWord.Say(h, vote, _made.KeyOf(h)).Signature))],
        };
    }
}
