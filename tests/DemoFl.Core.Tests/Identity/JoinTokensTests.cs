namespace DemoFl.Identity.Tests;

public sealed class JoinTokensTests : IDisposable
{
    private static readonly byte[] Alice = [.. Enumerable.Repeat((byte)1, 32)];
    private static readonly DateTimeOffset Now = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly byte[] Bob = [.. Enumerable.Repeat((byte)2, 32)];

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Generate_Tokens_AreLongAndDistinct()
    {
        string[] tokens = [.. Enumerable.Range(0, 20).Select(_ => JoinTokens.Generate())];
        Assert.Equal(20, tokens.Distinct().Count());
        Assert.All(tokens, token => Assert.Matches("^demofl-join-[A-Za-z0-9_-]{43}$", token));
    }

    [Fact]
    public void HashOf_KnownToken_IsItsSha256InHex() =>
        Assert.Equal("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad", JoinTokens.HashOf("abc"));

    [Fact]
    public void Redeem_ListedTokensOnly()
    {
        string first = JoinTokens.Generate();
        string second = JoinTokens.Generate();
        JoinTokens tokens = Load(
            $"# for the pilot\r\n{JoinTokens.HashOf(first)} # alice\r\n\n{JoinTokens.HashOf(second).ToUpperInvariant()}");
        Assert.True(tokens.Redeem(first, Alice, Now));
        Assert.True(tokens.Redeem(second, Alice, Now));
        string[] others = [JoinTokens.Generate(), first[..^1], first + " ", JoinTokens.HashOf(first), "", null!, new string('x', 1 << 20)];
        Assert.All(others, other => Assert.False(tokens.Redeem(other, Alice, Now)));
        Assert.False(Load("").Redeem(first, Alice, Now));
    }

    [Fact]
    public void Redeem_Token_IsForTheFirstNodeOnly()
    {
        string token = JoinTokens.Generate();
        JoinTokens tokens = Load(JoinTokens.HashOf(token));
        Assert.True(tokens.Redeem(token, Alice, Now));
        Assert.True(tokens.Redeem(token, Alice, Now));
        Assert.False(tokens.Redeem(token, Bob, Now));
        Assert.False(tokens.Redeem(JoinTokens.Generate(), Bob, Now));
        Assert.Throws<ArgumentException>("nodeId", () => tokens.Redeem(token, Alice.AsSpan(1), Now));
    }

    /// <summary>Another server has let a node in by it, and a majority knows.</summary>
    [Fact]
    public void Adopt_RedemptionElsewhere_IsForThatNodeOnly()
    {
        string token = JoinTokens.Generate();
        JoinTokens tokens = Load(JoinTokens.HashOf(token));
        Assert.True(tokens.Redeem(token, Alice, Now));
        tokens.Adopt(JoinTokens.HashOf(token), Bob);
        Assert.True(tokens.Redeem(token, Bob, Now));
        Assert.False(tokens.Redeem(token, Alice, Now));
    }

    /// <summary>A node that was admitted in time comes back after its connection broke.</summary>
    [Fact]
    public void Redeem_AfterItsEnd_IsOnlyForWhoUsedItBefore()
    {
        var (used, unused) = (JoinTokens.Generate(), JoinTokens.Generate());
        JoinTokens.Append(_folder["tokens"], used, Now);
        JoinTokens.Append(_folder["tokens"], unused, Now);
        Assert.Contains($"{JoinTokens.HashOf(used)} 2027-01-01T00:00:00Z\n", File.ReadAllText(_folder["tokens"]));
        JoinTokens tokens = JoinTokens.Load(_folder["tokens"]);
        Assert.True(tokens.Redeem(used, Alice, Now));

        var later = Now.AddSeconds(1);
        Assert.False(tokens.Redeem(unused, Bob, later));
        Assert.True(tokens.Redeem(unused, Bob, Now));
        Assert.True(tokens.Redeem(used, Alice, later));
    }

    [Fact]
    public async Task Redeem_ManyNodesAtOnce_AdmitsExactlyOne()
    {
        string token = JoinTokens.Generate();
        JoinTokens tokens = Load(JoinTokens.HashOf(token));
        bool[] admitted = await Task.WhenAll(Enumerable.Range(1, 16).Select(node => Task.Run(
            () => tokens.Redeem(token, [.. Enumerable.Repeat((byte)node, 32)], Now))));
        Assert.Single(admitted, one => one);
    }

    [Fact]
    public void Redeem_FromAFile_IsRememberedAfterARestartAndLeavesTheOperatorsFileAlone()
    {
        string token = JoinTokens.Generate();
        File.WriteAllText(_folder["tokens"], "# the pilot's tokens");
        JoinTokens.Append(_folder["tokens"], token);
        string before = File.ReadAllText(_folder["tokens"]);
        Assert.Equal($"# the pilot's tokens\n{JoinTokens.HashOf(token)}\n", before);
        Assert.True(JoinTokens.Load(_folder["tokens"]).Redeem(token, Alice, Now));

        JoinTokens restarted = JoinTokens.Load(_folder["tokens"]);
        Assert.False(restarted.Redeem(token, Bob, Now));
        Assert.True(restarted.Redeem(token, Alice, Now));
        Assert.Equal(before, File.ReadAllText(_folder["tokens"]));
        Assert.DoesNotContain(token, File.ReadAllText(_folder["tokens.redeemed"]));
    }

    [Fact]
    public void Redeem_TokenAppendedLater_IsSeenWithoutARestart()
    {
        string first = JoinTokens.Generate();
        string later = JoinTokens.Generate();
        JoinTokens.Append(_folder["tokens"], first);
        JoinTokens tokens = JoinTokens.Load(_folder["tokens"]);
        Assert.False(tokens.Redeem(later, Alice, Now));
        JoinTokens.Append(_folder["tokens"], later);
        // Two writes can fall into one tick of the file system's clock; a person's do not.
        File.SetLastWriteTimeUtc(_folder["tokens"], DateTime.UtcNow.AddMinutes(1));
        Assert.True(tokens.Redeem(later, Alice, Now));
        Assert.True(tokens.Redeem(first, Alice, Now));
    }

    [Fact]
    public void Redeem_FileCannotBeWritten_ThrowsAndTheTokenStaysGood()
    {
        string token = JoinTokens.Generate();
        JoinTokens.Append(_folder["tokens"], token);
        JoinTokens tokens = JoinTokens.Load(_folder["tokens"]);
        Directory.CreateDirectory(_folder["tokens.redeemed"]);
        Assert.Throws<IdentityFileException>(() => tokens.Redeem(token, Alice, Now));
        Directory.Delete(_folder["tokens.redeemed"]);
        Assert.True(tokens.Redeem(token, Bob, Now));
    }

    [Fact]
    public void Load_WrongLine_IsNumberedAndNeverQuoted()
    {
        string token = JoinTokens.Generate();
        string hash = JoinTokens.HashOf(token);
        foreach (string line in (string[])[token, hash[..63], hash + "0", $"{hash} {hash}", hash.Replace(hash[0], 'g')])
        {
            string message = Assert.Throws<IdentityFileException>(() => Load($"# one\n{line}\n")).Message;
            Assert.Contains("Line 2:", message);
            Assert.DoesNotContain(line[..20], message);
        }

        string twice = Assert.Throws<IdentityFileException>(() => Load($"{hash}\n{hash}")).Message;
        Assert.Contains("Line 2: the token is in the file already", twice);
        File.WriteAllText(_folder["tokens"], token);
        string fileMessage = Assert.Throws<IdentityFileException>(() => JoinTokens.Load(_folder["tokens"])).Message;
        Assert.Contains(_folder["tokens"], fileMessage);
        Assert.DoesNotContain(token, fileMessage);
    }

    [Fact]
    public void Load_MoreTokensThanAllowed_Throws()
    {
        string many = string.Concat(Enumerable.Range(0, JoinTokens.MaxTokens + 1).Select(index => $"{JoinTokens.HashOf($"{index}")}\n"));
        Assert.Contains($"Line {JoinTokens.MaxTokens + 1}:", Assert.Throws<IdentityFileException>(() => Load(many)).Message);
    }

    private JoinTokens Load(string text) => JoinTokens.Load(_folder.Write("tokens", text));
}
