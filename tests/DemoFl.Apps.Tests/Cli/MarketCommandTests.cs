using System.Globalization;
using DemoFl.Cli.Tests.Errors;
using DemoFl.Identity;
using DemoFl.Institution;

namespace DemoFl.Cli.Tests;

public sealed class MarketCommandTests
{
    [Long]
    [Fact]
    public async Task Demo_WithOneClinicInDisorder_TrainsAModelAndPaysThatOneLeast()
    {
        var (exitCode, output, error) = await ConsoleRun.InvokeAsync("market", "demo", "--scrambled", "1", "--steps", "20");
        Assert.Equal((ExitCode.Success, ""), (exitCode, error));
        string[] lines = output.Split('\n');
        Assert.True(Last("     0") > 1.2 * Last("    20"), output);
        Assert.True(Last("  clinic 1") < Last("  clinic 2") || Last("  clinic 1") < Last("  clinic 3"), output);
        Assert.Contains("Warning: The rows of clinic 1 disagree with the validators'", output, StringComparison.Ordinal);

        // The payouts add up to the price of 5 units.
        Assert.Equal(
            5,
            lines
                .Where(l =>
                    l.StartsWith("  clinic", StringComparison.Ordinal)
                    || l.StartsWith("  market", StringComparison.Ordinal)
                    || l.StartsWith("  buyer", StringComparison.Ordinal)
                )
                .Sum(Number),
            0.001
        );

        double Last(string start) => Number(Assert.Single(lines, l => l.StartsWith(start, StringComparison.Ordinal)));

        static double Number(string line) =>
            double.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[^1], NumberStyles.Number, CultureInfo.InvariantCulture);
    }

    [Slow]
    [Fact]
    public async Task Demo_WithJson_IsOneObjectWhosePayoutsAddUp()
    {
        var (exitCode, output, _) = await ConsoleRun.InvokeAsync("market", "demo", "--steps", "2", "--json");
        Assert.Equal(ExitCode.Success, exitCode);
        Assert.Equal(5, JsonNode.Parse(output)!["payouts"]!.AsArray().Sum(payout => (double)payout!["earned"]!), 0.001);
    }

    [Theory]
    [InlineData("serve --welcome -1", "--welcome is {n}; it must be 0 to 1000000000.")]
    [InlineData(
        "serve --port 0 --open --roster members.txt",
        "--open admits anybody, and --roster only its accounts. Give one of the two."
    )]
    [InlineData("serve --patience 1", "{option} is {n}; a market accepts {n} to {n}.")]
    [InlineData("serve --confirmations 2", "--public-ethereum and --confirmations apply only to an Ethereum node. Add --ethereum.")]
    [InlineData("serve --ethereum wss://chain.test/key", "--ethereum needs an HTTP or HTTPS URL, such as http://127.0.0.1:8545.")]
    [InlineData("serve --contract 0x12", "--contract {text} is no account: 0x and 40 hexadecimal digits.")]
    [InlineData(
        "serve --listen 0.0.0.0",
        "Members elsewhere would talk to {address} in plain text. Give the market a certificate by --tls-cert and --tls-key, or accept it by --insecure."
    )]
    [InlineData(
        "serve --listen 0.0.0.0 --insecure --welcome -1",
        "Anybody who reaches {address} could join this market and read its listings and sales. Give --roster, or accept that with --open."
    )]
    [InlineData("serve --listen 0.0.0.0 --insecure --welcome -1 --open", "--welcome is {n}; it must be 0 to 1000000000.")]
    [InlineData(
        "serve --peers peers.yaml --ethereum http://127.0.0.1:8545",
        "--peers and --ethereum both choose the contract's host. Give one of the two."
    )]
    [InlineData(
        "join --market ftp://market.test",
        "{option} {text} is not an address such as http://127.0.0.1:7080 or https://market.example:7080."
    )]
    [InlineData(
        "join --market http://market.test",
        "{address} would receive all traffic in plain text. Use https://, or accept it by --insecure."
    )]
    [InlineData(
        "join --listen 0.0.0.0",
        "Colleagues would send their passwords to {address} in plain text. Give the pages a certificate by --tls-cert and --tls-key, or accept it by --insecure."
    )]
    public async Task Market_WhatWouldLeakOrIsWrong_IsRefused(string line, string message)
    {
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(["market", .. line.Split(' ')]);
        Assert.Equal(ExitCode.Usage, exitCode);
        Assert.Matches(Assert.Single(ErrorTable.Rows, r => r.Message == message).Pattern, error.Trim());
    }

    [Fact]
    public async Task Serve_UnderAnotherName_SaysWhereToLook()
    {
        using var folder = new TemporaryFolder();
        var list = new PeerList(
            "market",
            [
                .. Enumerable
                    .Range(1, 3)
                    .Select(i => new Peer($"m{i}", new Uri($"https://127.0.0.1:{7100 + i}"), IdentityKey.Create().PublicKey)),
            ]
        );
        string peers = folder.Write("peers.yaml", PeersFile.Format(list));
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(
            "market",
            "serve",
            "--port",
            "0",
            "--peers",
            peers,
            "--name",
            "nobody",
            "--folder",
            folder["market"]
        );
        Assert.Equal(ExitCode.Usage, exitCode);
        Assert.Contains("There is no nobody in the peers file.", error, StringComparison.Ordinal);
    }
}
