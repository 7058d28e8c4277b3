using System.Buffers.Binary;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Tests.Hostile;

namespace DemoFl.Relay.Tests.Hosting;

public sealed class UploadWindowTests : FolderTests
{
    private const int MiB = 1024 * 1024;

    [Theory]
    [InlineData(4, 1024, 16)]
    [InlineData(100, 1024, 4)]
    [InlineData(100, 12_800, 8)]
    [InlineData(4, 12_800, 32)]
    [InlineData(4, 0, 4)]
    public async Task Settings_OfAJobsServer_ShareTheBudgetAmongItsParties(int parties, long budget, int window)
    {
        const int initialWindowSize = 4;
        var job = Some.Job(Some.Rules(nodes: parties));
        await using var server = await TestServer.StartAsync(Folder.Path, job, given => given with { VectorMemoryBudget = budget * MiB });
        await using var connection = await RawConnection.ConnectAsync(server.Address, reads: false);
        await connection.SayAsync([.. Http2Frame.Preface, .. Http2Frame.Of(Http2Frame.Settings, 0, 0)]);

        byte[] header = new byte[9];
        await connection.Bytes.ReadExactlyAsync(header);
        byte[] settings = new byte[header[2]];
        await connection.Bytes.ReadExactlyAsync(settings);

        byte[] announced = settings.Chunk(6).Single(setting => setting[1] == initialWindowSize);
        Assert.Equal(window * MiB, BinaryPrimitives.ReadInt32BigEndian(announced.AsSpan(2)));
    }

    [Fact]
    public void BytesOf_AService_CountsItsRosterOrElseItsConnections()
    {
        using var key = IdentityKey.Create();
        var open = TestServer.Settings(Folder.Path, key);
        var roster = Roster.Empty;
        for (int site = 0; site < 8; site++)
        {
            using var own = IdentityKey.Create();
            roster = roster.With(new RosterEntry($"site-{site}", own.PublicKey));
        }

        Assert.Equal(4 * MiB, UploadWindow.BytesOf(open));
        Assert.Equal(8 * MiB, UploadWindow.BytesOf(open with { Trust = new RosterTrust(roster) }));
        Assert.Equal(16 * MiB, UploadWindow.BytesOf(open with { Limits = new() { MaxConnections = 12 } }));
    }
}
