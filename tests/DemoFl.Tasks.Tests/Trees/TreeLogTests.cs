using DemoFl.Learning;

namespace DemoFl.Trees.Tests;

/// <summary>The server's log is untrusted input: a party must reject a malformed one cleanly.</summary>
[Slow]
public sealed class TreeLogTests : FolderTests
{
    [Fact]
    public async Task Read_AnyByteAltered_IsARunOrSaysThatItIsNone()
    {
        var play = new TreeOwners(Folder, Patients.Sick, new TreeSettings { Rounds = 2, Depth = 3 });
        string[] lines = Patients.Lines(Patients.Sick, 300);
        play.Join("a", lines[..100]);
        play.Join("b", lines[100..]);
        byte[] log = (await play.RunAsync()).Content.ToArray();
        var random = new Random(1);
        long before = GC.GetAllocatedBytesForCurrentThread();
        const int Tries = 3_000;
        int refused = 0;
        for (int i = 0; i < Tries; i++)
        {
            byte[] altered = i % 5 == 0 ? log[..random.Next(log.Length)] : [.. log];
            if (i % 5 != 0)
            {
                altered[random.Next(altered.Length)] = (byte)random.Next(256);
            }

            try
            {
                TreeProgress.Read(altered).ToModel();
            }
            catch (InvalidDataException)
            {
                refused++;
            }
        }

        Assert.InRange(refused, Tries / 20, Tries);
        Assert.InRange((GC.GetAllocatedBytesForCurrentThread() - before) / Tries, 0, 100 * log.Length);
    }

    [Fact]
    public void Plus_RoundThatIsTakenTwice_ChangesNoEarlierLog()
    {
        var before = AppendedBytes.CopyOf([1, 2]);

        var first = before.Plus([3]);
        var second = before.Plus([4, 5]);
        var next = first.Plus([6]);

        Assert.Equal([1, 2], before.Bytes.ToArray());
        Assert.Equal([1, 2, 3], first.Bytes.ToArray());
        Assert.Equal([1, 2, 4, 5], second.Bytes.ToArray());
        Assert.Equal([1, 2, 3, 6], next.Bytes.ToArray());
    }

    [Fact]
    public async Task Take_RoundsOfALongRun_DoNotCopyTheLog()
    {
        var play = new TreeOwners(Folder, Patients.Sick, new TreeSettings { Rounds = 1 });
        play.Join("a", Patients.Lines(Patients.Sick, 300));
        var grown = TreeState.Of(await play.RunAsync());
        byte[] longLog = [.. grown.Content.Span, .. new byte[1 << 20]];
        var state = new TreeState(AppendedBytes.CopyOf(longLog), grown.Progress, parents: []);
        var run = new StoredTreeRun(new TreeRun(rounds: 2));

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int round = 0; round < 20; round++)
        {
            state = TreeRun.Take(state, _ => []);
            run.Next(state);
        }

        // The buffer may double once.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 3 * longLog.Length);
    }

    /// <summary>A node's histogram and its parent's would cover different rows.</summary>
    [Fact]
    public async Task Run_ATableIsChangedWhileItsNodeIsAway_SaysSo()
    {
        var play = new TreeOwners(Folder, Patients.Sick, new TreeSettings { Rounds = 2, Depth = 4 });
        string[] lines = Patients.Lines(Patients.Sick, 600);
        play.Join("a", lines[..200]);
        string path = play.Join("b", lines[200..]);
        int round = 0;
        play.Between = state =>
        {
            if (round++ == 4)
            {
                File.AppendAllLines(path, Patients.Lines(Patients.Sick, 50, seed: 8));
                play.Restart(0);
                play.Restart(1);
            }

            return state;
        };
        Assert.Contains(
            "dataset has changed since this tree began",
            (await Assert.ThrowsAsync<UnusableSumException>(play.GrowAsync)).Message,
            StringComparison.Ordinal
        );
    }
}
