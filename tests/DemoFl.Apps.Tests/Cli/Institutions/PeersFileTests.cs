using DemoFl.Cli.Tests.Errors;
using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.Jobs;

namespace DemoFl.Cli.Tests.Institutions;

public sealed class PeersFileTests : FolderTests
{
    [Fact]
    public void Read_WhatFormatWrote_IsTheSame()
    {
        var list = Read(Clinics.File);
        Assert.Equal(Clinics.List.Run, list.Run);
        Assert.Equal(Clinics.List.Members.Select(Text), list.Members.Select(Text));
    }

    [Fact]
    public void Read_SeveralErrors_AllComeWithTheirLines()
    {
        string path = Folder["peers.yaml"];
        string[] keys = [Clinics.KeyOf(0), Clinics.KeyOf(1), Clinics.KeyOf(2)];
        Assert.Equal(
            [
                $"{path}:1: run is 'Spring'; allowed: {NodeName.Rule}.", $"{path}:5: an institution is written as 'NAME https://HOST:PORT KEY'.",
                $"{path}:6: d has the address http://b:1; write it as https://HOST:PORT.",
                $"{path}:6: d has no valid key. Copy it from the .pub file, where it is the last word.",
                $"{path}:8: c has the address of a. Give each its own.",
                $"{path}:9: unknown key 'server'; known: run, institutions, version.",
            ],
            Refusal($"""
                run: Spring

                institutions:
                  - a https://a:1 {keys[0]}
                  - b https://b:99999 {keys[1]}
                  - d http://b:1 {keys[1][4..]}
                  # c
                  - c https://A:1/ {keys[2]}
                server: fl
                """).Split('\n'));
    }

    /// <summary>A line that cannot be read is one of the institutions all the same.</summary>
    [Theory]
    [InlineData("a https://a.example:7070", "a https://a.example:7070 K")]
    [InlineData("a https://a.example:7070", "a")]
    [InlineData("a https://a.example:7070", "a https://:7070")]
    public void Read_LineThatIsNoInstitution_IsOneError(string words, string others) => Assert.Equal(
        $"{Folder["peers.yaml"]}:4: an institution is written as 'NAME https://HOST:PORT KEY'.",
        Refusal(Clinics.File.Replace(words, others, StringComparison.Ordinal)));

    [Theory]
    [InlineData("run: [spring]", ":2: run takes one value, not a list or a map.")]
    [InlineData("run: {a: b}", ":2: run takes one value, not a list or a map.")]
    public void Read_RunThatIsNoName_SaysSo(string run, string words) =>
        Assert.Equal(Folder["peers.yaml"] + words, Refusal(Clinics.File.Replace("run: spring", run, StringComparison.Ordinal)));

    [Fact]
    public void Read_MapsForLines_SaysHowTheyAreWritten() => Assert.Equal(
        $"{Folder["peers.yaml"]}:3: institutions is a list of lines '- NAME https://HOST:PORT KEY'.",
        Refusal(Clinics.File.Replace("- b ", "- b: ", StringComparison.Ordinal)));

    [Fact]
    public void Read_NoFileOrAnotherKind_SaysSo()
    {
        var missing = Assert.Throws<SettingsException>(() => PeersFile.Read(Folder["none.yaml"]));
        ErrorTable.AssertSays("There is no peers file {file}. See `demofl keys peers --help` for an example.", ExitCode.Usage, missing.Message);
        ErrorTable.AssertSays("{file}: a peers file is a list of 'key: value' lines.", ExitCode.Usage, Refusal("- run\n"));
        Assert.Equal(["there is no 'run'", "there is no 'institutions'"], Refusal("").Split('\n').Select(l => l.Split(": ")[1].Split('.')[0]));
    }

    private static string Text(Peer peer) => $"{peer.Name} {peer.Address} {Convert.ToHexString(peer.PublicKey.Span)}";

    private PeerList Read(string content) => PeersFile.Read(Folder.Write("peers.yaml", content));

    private string Refusal(string content) => Assert.Throws<SettingsException>(() => Read(content)).Message;
}
