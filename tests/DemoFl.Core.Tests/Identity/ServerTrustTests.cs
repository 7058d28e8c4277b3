using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Identity.Tests;

/// <summary>A client's offline validation of the certificates that a server presents.</summary>
public sealed class ServerTrustTests : IDisposable
{
    private static readonly DateTimeOffset Now = Samples.Now;

    private readonly IssuedChain _chain = new(Now);

    [Fact]
    public void Judge_AuthorityInBetweenWasShown_IsTrustedInAnyOrder()
    {
        using X509Certificate2 lower = _chain.Issue("Lower", _chain.Middle, IssuedChain.AsAuthority);
        using X509Certificate2 server = _chain.Server(lower);
        var trust = new ServerTrust([_chain.Root]);
        foreach (
            X509Certificate2[] shown in (X509Certificate2[][])
                [
                    [lower, _chain.Middle],
                    [_chain.Middle, lower],
                    [_chain.Root, server, _chain.Middle, lower],
                ]
        )
        {
            Samples.Basis(trust.Judge(server, shown, "localhost", Now));
        }

        Assert.False(_chain.WasAsked);
    }

    [Fact]
    public void Judge_TheUsualMistakes_EachSaysWhoMustDoWhat()
    {
        using var others = new IssuedChain(Now);
        using X509Certificate2 other = others.Issue("Elsewhere", null, IssuedChain.AsAuthority);
        using X509Certificate2 good = _chain.Server();
        using X509Certificate2 expired = _chain.Server(fromDays: -5, days: 2);
        using X509Certificate2 early = _chain.Server(fromDays: 3, days: 2);
        using X509Certificate2 elsewhere = _chain.Server(hosts: ["fl.example", "a.example", "b.example", "c.example"]);
        using X509Certificate2 foreign = _chain.Server(other);
        var trust = new ServerTrust([_chain.Root]);
        Assert.Equal(
            "The certificate of the server 'localhost' expired at 2026-02-26 12:00:00Z. Its operator must have a new one issued.",
            Refusal(trust, expired, _chain.Middle)
        );
        Assert.Equal(
            "The certificate of the server 'localhost' is not valid before 2026-03-04 12:00:00Z. Check the clocks.",
            Refusal(trust, early, _chain.Middle)
        );
        Assert.Equal(
            "The certificate of the server 'localhost' is for another host: fl.example, a.example, b.example and 1 more. "
                + "Name the server by --server as its certificate does, or its operator must have one issued for 'localhost'.",
            Refusal(trust, elsewhere, _chain.Middle)
        );
        Assert.Equal(
            "The certificate of the server 'localhost' was issued by the CA 'Elsewhere', which is not 'Root' of --tls-ca. "
                + "If you trust that CA, pass its certificate with --tls-ca; the server's operator has it.",
            Refusal(trust, foreign, other)
        );
        Assert.Equal(
            "The certificate of the server 'localhost' came without that of its issuer 'Middle', which is not 'Root' of --tls-ca. "
                + "The server's operator must append the issuer's certificate to the file of --tls-cert; or name it by --tls-ca if you trust it.",
            Refusal(trust, good)
        );
        Assert.False(_chain.WasAsked);
    }

    /// <summary>A user who omits --tls-ca is told about it.</summary>
    [Fact]
    public void Judge_ByTheMachinesOwnStore_SaysWhatItDoesNotKnow()
    {
        using X509Certificate2 server = _chain.Server();
        var trust = new ServerTrust(null);
        Assert.Contains(
            "was issued by the CA 'Root', which this machine does not know. ",
            Refusal(trust, server, _chain.Middle, _chain.Root),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "came without that of its issuer 'Middle', which this machine does not know. ",
            Refusal(trust, server),
            StringComparison.Ordinal
        );
        Assert.False(_chain.WasAsked);
    }

    /// <summary>A CA that issues only leaf certificates, like DemoFl's own, has no intermediate that could be missing.</summary>
    [Fact]
    public void Judge_AloneAndOfAnotherFederation_IsOfAnotherAuthority()
    {
        using X509Certificate2 ours = FederationAuthority.CreateAuthority("Ours", TimeSpan.FromDays(9), Now);
        using X509Certificate2 theirs = FederationAuthority.CreateAuthority("Theirs", TimeSpan.FromDays(9), Now);
        using X509Certificate2 server = FederationAuthority.IssueServer(theirs, ["localhost"], TimeSpan.FromDays(1), Now);
        Assert.Contains(
            "was issued by the CA 'Theirs', which is not 'Ours' of --tls-ca. ",
            Refusal(new ServerTrust([ours]), server),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Judge_AuthorityOutOfItsTime_IsNamed()
    {
        using X509Certificate2 old = _chain.Issue("Old", _chain.Root, IssuedChain.AsAuthority, fromDays: -9, days: 5);
        using X509Certificate2 server = _chain.Server(old);
        Assert.Contains(
            "was issued by the CA 'Old', whose own certificate is valid from",
            Refusal(new ServerTrust([_chain.Root]), server, old),
            StringComparison.Ordinal
        );
    }

    /// <summary>
    /// Trusting an intermediate CA, alone or with others, accepts certificates that it signed, but not ones that merely name it as issuer.
    /// </summary>
    [Fact]
    public void Judge_AuthorityInBetweenIsNamed_TrustsWhatItSigned()
    {
        using var impostors = new IssuedChain(Now);
        using X509Certificate2 server = _chain.Server();
        using X509Certificate2 forged = impostors.Server();
        foreach (
            X509Certificate2Collection named in (X509Certificate2Collection[])
                [
                    [_chain.Middle],
                    [_chain.Middle, _chain.Root],
                    [impostors.Root, _chain.Root, _chain.Middle],
                ]
        )
        {
            Samples.Basis(new ServerTrust(named).Judge(server, [], "localhost", Now));
        }

        var trust = new ServerTrust([_chain.Middle]);
        Samples.Basis(trust.Judge(server, [_chain.Root], "localhost", Now));
        Refusal(trust, forged);
        Refusal(trust, forged, impostors.Middle, impostors.Root);
        Refusal(trust, forged, _chain.Middle, _chain.Root);

        // Trusting the intermediate does not imply trusting its root.
        using X509Certificate2 besides = _chain.Server(_chain.Root);
        Refusal(trust, besides, _chain.Root);
    }

    [Fact]
    public void Judge_ShownByWhoMayNotSign_IsRefused()
    {
        using X509Certificate2 node = _chain.Node("alice");
        using X509Certificate2 forged = _chain.Server(node);
        Refusal(new ServerTrust([_chain.Root]), forged, node, _chain.Middle);
    }

    [Fact]
    public void Judge_CertificateOfDemoFl_IsForItsHostsAndServersAlone()
    {
        using X509Certificate2 authority = FederationAuthority.CreateAuthority("F", TimeSpan.FromDays(9), Now);
        string[] hosts = ["relay.example.org", "127.0.0.1", "::1"];
        using X509Certificate2 server = FederationAuthority.IssueServer(authority, hosts, TimeSpan.FromDays(1), Now);
        using X509Certificate2 node = FederationAuthority.IssueNode(authority, "alice", Samples.NewPublicKey(), TimeSpan.FromDays(1), Now);
        var trust = new ServerTrust([authority]);
        Assert.All(hosts, host => Samples.Basis(trust.Judge(server, [], host, Now)));
        Assert.Contains("another host", Samples.Reason(trust.Judge(server, [], "other.example.org", Now)), StringComparison.Ordinal);
        Assert.Contains("extended key usage", Samples.Reason(trust.Judge(node, [], "alice", Now)), StringComparison.Ordinal);
        Assert.Throws<ArgumentException>("certificates", () => new ServerTrust([node]));
    }

    public void Dispose() => _chain.Dispose();

    private static string Refusal(ServerTrust trust, X509Certificate2 server, params X509Certificate2[] shown) =>
        Samples.Reason(trust.Judge(server, shown, "localhost", Now));
}
