using DemoFl.Identity;
using DemoFl.Relay;

namespace DemoFl.Cli.Tests.Institutions;

public sealed class ServerListFileTests : FolderTests
{
    [Fact]
    public void Newest_PeersFileThatChanges_FollowsItAndSaysWhyOneIsWrong()
    {
        using var key = IdentityKey.Create();
        string path = Folder.Write("servers.yaml", Clinics.File);
        var settings = ServerListFile.Follow(path, ServerWith(key, new FirstUseTrust()));
        Assert.Equal((1ul, false), (settings.Newest!().Version, settings.FollowsRoster));

        File.WriteAllText(path, "run: spring\n");
        Assert.Contains(
            "there is no 'institutions'",
            Assert.Throws<InvalidDataException>(settings.Newest).Message,
            StringComparison.Ordinal
        );

        File.WriteAllText(path, PeersFile.Format(Clinics.List with { Version = 7 }));
        Assert.Equal(7ul, settings.Newest().Version);
    }

    [Fact]
    public void Newest_SignedRoster_FollowsTheServersStoreAndRefusesAnotherOrganiser()
    {
        using IdentityKey key = IdentityKey.Create(),
            organiser = IdentityKey.Create(),
            stranger = IdentityKey.Create();
        var first = SignedRoster.Sign(Content(7071), organiser, null);
        var store = new RosterStore(first);
        string path = Folder.Write("roster.txt", first.Text);
        var settings = ServerListFile.Follow(path, ServerWith(key, new RosterTrust(store)));
        Assert.Equal((Clinics.List.Digest, true), (settings.Servers.Digest, settings.FollowsRoster));

        Assert.Null(store.Offer(SignedRoster.Sign(Content(7072), organiser, first)));
        Assert.Equal((2ul, 7072), (settings.Newest!().Version, settings.Newest().Members[0].Address.Port));

        File.WriteAllText(path, SignedRoster.Sign(Content(777), stranger, null).Text);
        Assert.Throws<InvalidDataException>(settings.Newest);
    }

    [Fact]
    public void Follow_ListWhoseServersHaveEverChanged_MayFoundNoCluster()
    {
        using IdentityKey key = IdentityKey.Create(),
            organiser = IdentityKey.Create();
        var moved = SignedRoster.Sign(Content(7072), organiser, SignedRoster.Sign(Content(7071), organiser));
        var fewer = moved.Content with { Servers = [.. moved.Content.Servers.Skip(1)] };
        var changed = SignedRoster.Sign(fewer, organiser, moved);
        string[] texts =
        [
            moved.Text,
            changed.Text,
            SignedRoster.Sign(fewer, organiser, changed).Text,
            Clinics.File,
            PeersFile.Format(Clinics.List with { Version = 2 }),
        ];

        var settings = texts.Select(text => ServerListFile.Follow(Folder.Write("list", text), ServerWith(key, new FirstUseTrust())));

        Assert.Equal([false, true, true, false, true], settings.Select(s => s.HasChangedList));
    }

    private static RosterContent Content(int peerPort) =>
        new(
            Clinics.List.Run,
            Clinics.List.Members.Aggregate(Roster.Empty, (all, m) => all.With(new RosterEntry(m.Name, m.PublicKey) { IsServer = true }))
        )
        {
            Servers =
            [
                .. Clinics.List.Members.Select(m => new RosterServer(m.Name, m.Address, new Uri($"https://{m.Address.Host}:{peerPort}"))),
            ],
        };

    private ServerSettings ServerWith(IdentityKey key, ITrustPolicy trust) =>
        new()
        {
            Key = key,
            Trust = trust,
            Folder = Folder["run"],
        };
}
