using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using DemoFl.Identity;

namespace DemoFl.Mesh.Tests;

public sealed class PeerListTests
{
    private static readonly Peer[] Clinics = [.. Enumerable.Range(0, ConsensusRules.MaxMembers + 1).Select(NewPeer)];

    private static readonly PeerList Good = new("spring-study", [.. Clinics[..3]]);

    [Theory]
    [InlineData(3)]
    [InlineData(31)]
    public void Errors_AsManyAsMayBe_None(int members) => Assert.Empty((Good with { Members = [.. Clinics[..members]] }).Errors());

    [Theory]
    [InlineData(2)]
    [InlineData(32)]
    public void Errors_TooFewOrTooMany_SaysHowManyMayBe(int members) =>
        Assert.Equal([$"{members} institutions are listed; allowed are 3 to 31."], (Good with { Members = [.. Clinics[..members]] }).Errors());

    [Theory]
    [InlineData("https://x:7070", true)]
    [InlineData("https://x:443/", true)]
    [InlineData("HTTPS://192.0.2.7:1", true)]
    [InlineData("https://[2001:db8::1]:7070", true)]
    [InlineData("https://x", false)]
    [InlineData("https://x:0", false)]
    [InlineData("https://x:", false)]
    [InlineData("https://x:443//", false)]
    [InlineData("https://x:443 ", false)]
    [InlineData("https://[2001:db8::443]", false)]
    [InlineData("http://x:7070", false)]
    [InlineData("clinic:7070", false)]
    [InlineData("https://x:7070/peers", false)]
    [InlineData("https://x/:443", false)]
    [InlineData("https://x?:443", false)]
    [InlineData("https://x#:443", false)]
    [InlineData("https://me@x:443", false)]
    [InlineData("/x:443", false)]
    public void Errors_Address_IsHttpsWithHostAndPortAndNoMore(string address, bool isOne)
    {
        var list = Good with { Members = Good.Members.SetItem(1, Clinics[1] with { Address = new Uri(address, UriKind.RelativeOrAbsolute) }) };
        Assert.Equal(isOne ? [] : [$"clinic-1 has the address {address}; write it as https://HOST:PORT."], list.Errors());
    }

    [Fact]
    public void Errors_SeveralThings_AreSaidTogether()
    {
        var list = new PeerList("Spring study",
        [
            Clinics[0], new Peer("Clinic", new Uri("https://CLINIC-0.example:7000/"), Clinics[0].PublicKey), Clinics[1] with { PublicKey = default },
            Clinics[2], Clinics[2], Clinics[2] with { PublicKey = Clinics[3].PublicKey },
        ]);
        Assert.Equal(
            [
                $"run is 'Spring study'; allowed: {NodeName.Rule}.", $"'Clinic' is not a name for an institution; use {NodeName.Rule}.",
                "Clinic has the address of clinic-0. Give each its own.", "Clinic has the key of clinic-0. Each makes its own by `demofl keys node`.",
                "clinic-1 has no valid key. Copy it from the .pub file, where it is the last word.",
                "clinic-2 is listed twice. Leave one out, or give it another name.", "clinic-2 is listed twice. Leave one out, or give it another name.",
            ], list.Errors());
        Assert.Equal([1, 1, 1, 2, 4, 5], list.MemberErrors().Select(e => e.Member));
    }

    [Fact]
    public void Digest_OtherOrderOrAddresses_IsTheSame()
    {
        var elsewhere = Good.Members.Reverse().Select(m => m with { Address = new Uri("https://10.0.0.1:1") });
        Assert.Equal(Good.Digest, (Good with { Members = [.. elsewhere] }).Digest);
    }

    [Fact]
    public void Digest_OtherRunNameKeyOrMember_IsAnother()
    {
        PeerList[] lists =
        [
            Good, Good with { Run = "spring-study-2" }, Good with { Members = [.. Clinics[..4]] },
            Good with { Members = Good.Members.SetItem(0, Clinics[0] with { Name = "clinic" }) },
            Good with { Members = Good.Members.SetItem(0, Clinics[0] with { PublicKey = Clinics[5].PublicKey }) },
        ];
        Assert.Equal(lists.Length, lists.DistinctBy(l => l.Digest).Count());
    }

    /// <summary>Institutions on different releases compare it, so its bytes stay as they are.</summary>
    [Fact]
    public void Digest_Encoding_IsRunAndThenMembersById()
    {
        byte[] members = [.. Clinics[..3].Select(c => (Id: SHA256.HashData(c.PublicKey.Span), c.Name))
            .OrderBy(m => Convert.ToHexString(m.Id), StringComparer.Ordinal).SelectMany(m => (byte[])[.. m.Id, .. Text(m.Name)])];
        byte[] statement = [.. Text("peers"), .. Text("spring-study"), 0, 0, 0, 3, .. members];
        Assert.Equal(new Hash256(SHA256.HashData(statement)), Good.Digest);
    }

    private static byte[] Text(string text)
    {
        byte[] length = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(length, text.Length);
        return [.. length, .. Encoding.ASCII.GetBytes(text)];
    }

    private static Peer NewPeer(int number)
    {
        using var key = IdentityKey.Create();
        return new Peer($"clinic-{number}", new Uri($"https://clinic-{number}.example:7000"), key.PublicKey);
    }
}
