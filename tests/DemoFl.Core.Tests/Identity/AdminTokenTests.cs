using System.Runtime.Versioning;

namespace DemoFl.Identity.Tests;

public sealed class AdminTokenTests : FolderTests
{
    [Fact]
    public void LoadOrCreate_NoFile_MakesATokenAndKeepsIt()
    {
        var made = AdminToken.LoadOrCreate(Folder["admin.token"]);
        string token = File.ReadAllText(Folder["admin.token"]).Trim();
        Assert.Matches("^demofl-admin-[A-Za-z0-9_-]{43}$", token);
        Assert.True(made.IsShownBy($"Bearer {token}"));
        Assert.True(AdminToken.LoadOrCreate(Folder["admin.token"]).IsShownBy($"bearer {token}"));
    }

    [UnixFact]
    [UnsupportedOSPlatform("windows")]
    public void LoadOrCreate_FileThatOthersCanRead_IsRefused()
    {
        AdminToken.LoadOrCreate(Folder["admin.token"]);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Folder["admin.token"]));
        File.SetUnixFileMode(Folder["admin.token"], UnixFileMode.UserRead | UnixFileMode.GroupRead);
        Assert.Throws<IdentityFileException>(() => AdminToken.LoadOrCreate(Folder["admin.token"]));
    }

    [UnixFact]
    [UnsupportedOSPlatform("windows")]
    public void LoadOrCreate_AfterAChangeOfFsGroup_KeepsTokenAndKeyAndMakesThemPrivate()
    {
        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var token = AdminToken.LoadOrCreate(Folder["admin.token"]);
        using var key = IdentityKey.LoadOrCreate(Folder["server.key"]);
        string[] files = [Folder["admin.token"], Folder["server.key"]];
        Array.ForEach(files, file => File.SetUnixFileMode(file, Private | UnixFileMode.GroupRead | UnixFileMode.GroupWrite));

        using var again = IdentityKey.LoadOrCreate(Folder["server.key"]);

        Assert.Equal(key.PublicKey.ToArray(), again.PublicKey.ToArray());
        Assert.Equal(token.Sha256.ToArray(), AdminToken.LoadOrCreate(Folder["admin.token"]).Sha256.ToArray());
        Assert.All(files, file => Assert.Equal(Private, File.GetUnixFileMode(file)));
    }

    [Fact]
    public void IsShownBy_TheTokenAlone()
    {
        string token = new('a', AdminToken.MinLength);
        Assert.True(new AdminToken(token).IsShownBy($"Bearer {token}"));
        Assert.All(["", token, $"Basic {token}", $"Bearer {token[1..]}", $"Bearer {token}a", $"Bearer {token.ToUpperInvariant()}"], shown => Assert.False(new AdminToken(token).IsShownBy(shown)));
        Assert.Throws<ArgumentException>(() => new AdminToken(token[1..]));
    }
}
