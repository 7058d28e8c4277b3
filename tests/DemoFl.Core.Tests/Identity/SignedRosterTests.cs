namespace DemoFl.Identity.Tests;

public sealed class SignedRosterTests : FolderTests
{
    private static readonly IdentityKey Organiser = IdentityKey.Create();
    private static readonly Dictionary<string, RosterEntry> Entries = ((string[])["alice", "bob", "carol", "hub"]).ToDictionary(
        name => name,
        name => new RosterEntry(name, IdentityKey.Create().PublicKey, IsServer: name == "hub")
    );

    private static readonly SignedRoster First = Sign(null, "alice", "bob", "hub");
    private static readonly SignedRoster Second = Sign(First, "alice", "carol", "hub");

    [Fact]
    public void Parse_SignedText_KeepsEverythingAndIsAPlainRosterWithoutItsComments()
    {
        var read = SignedRoster.Parse(Second.Text.ReplaceLineEndings("\r\n"));

        Assert.Equal((2, "cardio", Second.Text), (read.Version, read.Content.Federation, read.Text));
        Assert.Equal(Second.Content.Servers, read.Content.Servers);
        Assert.Equal(Second.Content.People, read.Content.People);
        Assert.True(read.Revokes(Entries["bob"].PublicKey.Span));
        Assert.Equal(read.Content.Members.Entries, RosterText.Parse(Second.Text));
    }

    [Fact]
    public void Parse_EveryTruncationAndEveryChangedLine_IsNeitherSignedNorPlain()
    {
        string text = Second.Text;
        string[] lines = text.TrimEnd().Split('\n');
        string[] damaged =
        [
            .. Enumerable.Range(2, text.Length - 3).Select(length => text[..length]),
            .. Enumerable.Range(1, lines.Length - 1).Select(first => string.Join('\n', lines[first..])),
            .. lines.Select(line => text.Replace(line + "\n", "", StringComparison.Ordinal)),
            text.Replace("version 2", "version 3", StringComparison.Ordinal),
            text.Replace("analyst", "administrator", StringComparison.Ordinal),
            text + Entries["bob"],
        ];

        Assert.All(damaged, one => Assert.Throws<FormatException>(() => Roster.Parse(one)));
    }

    [Fact]
    public void Offer_AnythingButASuccessor_IsRefusedWithItsReason()
    {
        using var forger = IdentityKey.Create();
        var store = new RosterStore(Second);
        var other = SignedRoster.Sign(First.Content with { Federation = "other" }, Organiser);

        Assert.Contains("not newer than version 2", store.Offer(First.Text), StringComparison.Ordinal);
        Assert.Contains("not newer than version 2", store.Offer(Sign(First, "alice", "bob", "hub")), StringComparison.Ordinal);
        Assert.Contains(
            "not signed by the organiser",
            store.Offer(SignedRoster.Sign(First.Content, forger).Text),
            StringComparison.Ordinal
        );
        Assert.Contains("for the federation 'other'", store.Offer(other), StringComparison.Ordinal);
        Assert.Null(store.Offer(Second.Text));
        Assert.Same(Second, store.Current);
    }

    [Fact]
    public void Store_RestartedWithAnOlderFile_KeepsTheRemoval()
    {
        Assert.Null(new RosterStore(First, Folder["offered"]).Offer(Second));
        _ = new RosterStore(Second, Folder["given"]);

        Assert.Equal(2, new RosterStore(First, Folder["offered"]).Current.Version);
        Assert.Equal(2, new RosterStore(First, Folder["given"]).Current.Version);
        File.WriteAllText(RosterStore.PathIn(Folder["given"], First), "");
        Assert.Throws<IdentityFileException>(() => new RosterStore(First, Folder["given"]));
    }

    [Theory]
    [InlineData("key")]
    [InlineData("token")]
    [InlineData("role")]
    public void Store_HigherVersionFromAnOlderCopy_KeepsTheRemovalUntilItIsUndoneKnowingly(string removed)
    {
        var anna = First.Content.People[0];
        var content = removed switch
        {
            "key" => Second.Content,
            "token" => First.Content with { People = [anna with { TokenHash = JoinTokens.HashOf("new") }] },
            _ => First.Content with { People = [anna with { Role = PersonRole.Viewer }] },
        };
        var inForce = SignedRoster.Sign(content, Organiser, First);
        var store = new RosterStore(inForce, Folder["store"]);
        var equal = SignedRoster.Sign(First.Content, Organiser, First);
        var higher = SignedRoster.Sign(First.Content, Organiser, equal);

        Assert.Contains("lacks removals", store.Offer(higher.Text), StringComparison.Ordinal);
        foreach (var copy in new[] { equal, higher })
        {
            var complaints = new List<string>();
            Assert.True(
                RosterStore.Follow(Folder.Write("roster.txt", copy.Text), Folder["store"], complaints.Add).Current.IsSameAs(inForce)
            );
            Assert.Single(complaints);
        }

        var readmitted = SignedRoster.SignAfter(First.Content, Organiser, [inForce, higher]);
        Assert.Null(store.Offer(readmitted.Text));

        // A readmission does not cover a later removal.
        Assert.Null(store.Offer(SignedRoster.Sign(content, Organiser, readmitted).Text));
        Assert.NotNull(store.Offer(Sign(Sign(readmitted, "alice", "bob", "hub"), "alice", "bob", "hub").Text));
    }

    [Fact]
    public void Store_HigherVersionFromBeforeAnAddition_KeepsTheNewcomerUntilItIsRemovedKnowingly()
    {
        var store = new RosterStore(Sign(First, "alice", "bob", "carol", "hub"));
        var fromOlderCopy = Sign(Sign(First, "alice", "hub"), "alice", "hub");

        Assert.Contains("neither lists nor revokes 'carol'", store.Offer(fromOlderCopy), StringComparison.Ordinal);
        Assert.Null(store.Offer(Sign(Sign(store.Current, "alice", "hub"), "alice", "hub")));
    }

    [Fact]
    public void Judge_BeforeApproval_AppliesTheRemovalAndNotTheAddition()
    {
        var trust = new RosterTrust(new RosterStore(Second)) { Approved = new RosterStore(First) };
        Assert.Equal(["alice"], Trusted(trust, _ => default));

        trust.Approved.Offer(Second);
        Assert.Equal(["alice", "carol"], Trusted(trust, _ => default));
    }

    [Fact]
    public void Judge_WithAnAuthority_AdmitsCertifiedNodesUnlessRevoked()
    {
        var now = DateTimeOffset.UtcNow;
        using var authority = FederationAuthority.CreateAuthority("x", TimeSpan.FromDays(9), now);
        var trust = new RosterTrust(new RosterStore(Sign(First, "hub", "alice"))) { Authority = new FederationTrust([authority]) };

        Assert.Equal(["alice"], Trusted(trust, _ => default));
        Assert.Equal(
            ["alice", "carol"],
            Trusted(trust, e => FederationAuthority.IssueNode(authority, e.Name, e.PublicKey, TimeSpan.FromDays(1), now).RawData)
        );
    }

    private static string[] Trusted(RosterTrust trust, Func<RosterEntry, ReadOnlyMemory<byte>> certificate) =>
        [
            .. Entries
                .Values.Where(e =>
                    trust.Judge(new IdentityClaim(e.Name, e.PublicKey, certificate(e)), DateTimeOffset.UtcNow) is TrustDecision.Trusted
                )
                .Select(e => e.Name),
        ];

    private static SignedRoster Sign(SignedRoster? previous, params string[] names) =>
        SignedRoster.Sign(
            new RosterContent("cardio", names.Aggregate(Roster.Empty, (roster, name) => roster.With(Entries[name])))
            {
                Servers = [new RosterServer("hub", new Uri("https://hub.example:7070"), new Uri("https://hub.example:7071"))],
                People = [new RosterPerson("anna", PersonRole.Analyst, JoinTokens.HashOf("secret"))],
            },
            Organiser,
            previous
        );
}
