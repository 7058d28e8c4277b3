using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace DemoFl.Coordinator.Tests.Storage;

/// <summary>A durable write ends by opening its directory read-only for fsync. Linux reports that through inotify.</summary>
public sealed partial class ClosingSyncTests : FolderTests
{
    private const int NonBlocking = 0x800;
    private const uint ClosedReadOnly = 0x10;

    [LinuxFact]
    public async Task Keep_RoundWithNoise_SyncsTheSum() =>
        Assert.True(await SyncsAsync(new Protocol.NoiseTerms(1 << 20, 1, 1, Protocol.PrivacyUnit.Record)));

    [LinuxFact]
    public async Task Keep_RoundWithoutNoise_DoesNotSyncTheSum() => Assert.False(await SyncsAsync(noise: null));

    private async Task<bool> SyncsAsync(Protocol.NoiseTerms? noise)
    {
        var job = Some.Job();
        var spec = Some.Spec();
        var terms = new SubjectTerms("counts", default, Length: 8) { Noise = noise };
        var order = new Protocol.SubjectOrder(
            spec.Run,
            spec.Round,
            terms,
            spec.Layout,
            spec.Participants,
            spec.KMin,
            spec.UploadDeadline,
            spec.CloseDeadline
        );
        var closing = new CoordinatorEffect.PrepareClosing(order, Some.Leaders(0, 1), new Attempt(1), Some.Parties(0, 1), []);
        using var folder = RunFolder.Create(Folder.Path, job, Entries.Start, 0.5);
        using var events = new SafeFileHandle(OpenEvents(NonBlocking), ownsHandle: true);
        Assert.True(Watch(events, Folder[RunFiles.Closing], ClosedReadOnly) >= 0);

        await new JournaledRun(folder, job).KeepAsync(closing, new DemoFl.Coordinator.Rounds.RingAggregate(order));

        byte[] buffer = new byte[4096];
        return Read(events, buffer, buffer.Length) > 0;
    }

    [LibraryImport("libc", EntryPoint = "inotify_init1")]
    private static partial int OpenEvents(int flags);

    [LibraryImport("libc", EntryPoint = "inotify_add_watch", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Watch(SafeFileHandle events, string path, uint mask);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(SafeFileHandle events, [Out] byte[] buffer, nint length);
}
