using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace DemoFl.Identity.Tests;

/// <summary>Certificate and key files in the formats found in practice.</summary>
public sealed class OwnCertificateTests : IDisposable
{
    private readonly IssuedChain _chain = new();
    private readonly TemporaryFolder _folder = new();
    private readonly X509Certificate2 _server;

    public OwnCertificateTests() => _server = _chain.Server();

    [Theory]
    [InlineData("leaf middle")]
    [InlineData("leaf middle root")]
    [InlineData("root middle leaf")]
    [InlineData("middle leaf")]
    [InlineData("key leaf middle")]
    [InlineData("leaf key middle root")]
    public void Load_AnyOrder_ShowsTheWholeChainWithoutItsRootOrTheNetwork(string order)
    {
        string text = string.Concat(order.Split(' ').Select(Part));
        foreach (
            byte[] content in (byte[][])
                [
                    Encoding.ASCII.GetBytes(text),
                    Encoding.ASCII.GetBytes(text.ReplaceLineEndings("\r\n")),
                    [.. Encoding.UTF8.Preamble, .. Encoding.ASCII.GetBytes(text.ReplaceLineEndings("\r\n"))],
                ]
        )
        {
            Write("tls.pem", content);
            Write("tls.key", Encoding.ASCII.GetBytes(Part("key")));
            using OwnCertificate own = PemFiles.LoadOwnCertificate(
                _folder["tls.pem"],
                _folder[order.Contains("key", StringComparison.Ordinal) ? "tls.pem" : "tls.key"]
            );
            Assert.True(own.Certificate.HasPrivateKey);
            Assert.Equal(_server.Thumbprint, own.Certificate.Thumbprint);
            Assert.Equal([_chain.Middle.Thumbprint], own.Context.IntermediateCertificates.Select(one => one.Thumbprint));
            Assert.Equal([.. _server.RawData, .. _chain.Middle.RawData], own.Encoded);
        }

        Assert.False(_chain.WasAsked);
    }

    [Fact]
    public void Load_KeysOfOtherToolsAndDer_AreTaken()
    {
        Write("leaf.der", _server.RawData);
        using ECDsa key = _server.GetECDsaPrivateKey()!;
        Write("sec1.key", Encoding.ASCII.GetBytes(key.ExportECPrivateKeyPem()));
        PemFiles.LoadOwnCertificate(_folder["leaf.der"], _folder["sec1.key"]).Dispose();

        using var rsa = RSA.Create(2048);
        var request = new CertificateRequest("CN=localhost", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        Write("rsa.pem", Encoding.ASCII.GetBytes(IssuedChain.Pem(_chain.Middle, certificate)));
        foreach (string pem in (string[])[rsa.ExportPkcs8PrivateKeyPem(), rsa.ExportRSAPrivateKeyPem()])
        {
            Write("rsa.key", Encoding.ASCII.GetBytes(pem));
            using OwnCertificate own = PemFiles.LoadOwnCertificate(_folder["rsa.pem"], _folder["rsa.key"]);
            Assert.Equal(certificate.Thumbprint, own.Certificate.Thumbprint);
        }
    }

    [Fact]
    public void Load_WhatCannotBeTaken_SaysHowToTurnItIntoPem()
    {
        Write("tls.pfx", _server.Export(X509ContentType.Pfx));
        Write("tls.p7b", new X509Certificate2Collection(IssuedChain.Bare(_server)).Export(X509ContentType.Pkcs7)!);
        Assert.Contains("openssl pkcs12 -in", Message("tls.pfx"), StringComparison.Ordinal);
        Assert.Contains("openssl pkcs7 -in", Message("tls.p7b"), StringComparison.Ordinal);

        using ECDsa key = _server.GetECDsaPrivateKey()!;
        Write("tls.crt", Encoding.ASCII.GetBytes(IssuedChain.Pem(_server)));
        Write(
            "locked.key",
            Encoding.ASCII.GetBytes(
                key.ExportEncryptedPkcs8PrivateKeyPem("p", new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1))
            )
        );
        Assert.Contains("openssl pkey -in", Message("tls.crt", "locked.key"), StringComparison.Ordinal);

        string Message(string certificate, string key = "none") =>
            Assert.Throws<IdentityFileException>(() => PemFiles.LoadOwnCertificate(_folder[certificate], _folder[key])).Message;
    }

    public void Dispose()
    {
        _server.Dispose();
        _chain.Dispose();
        _folder.Dispose();
    }

    private string Part(string name)
    {
        using ECDsa key = _server.GetECDsaPrivateKey()!;
        return name switch
        {
            "leaf" => "Bag Attributes\n    friendlyName: server\n" + IssuedChain.Pem(_server),
            "middle" => IssuedChain.Pem(_chain.Middle),
            "root" => IssuedChain.Pem(_chain.Root),
            _ => key.ExportPkcs8PrivateKeyPem() + "\n",
        };
    }

    private void Write(string name, byte[] content)
    {
        File.WriteAllBytes(_folder[name], content);
        if (!OperatingSystem.IsWindows())
        {
            OwnerOnly(_folder[name]);
        }
    }

    [UnsupportedOSPlatform("windows")]
    private static void OwnerOnly(string path) => File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
}
