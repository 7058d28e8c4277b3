namespace DemoFl.Storage.Tests;

/// <summary>The retries on Windows, with the exceptions that .NET throws there.</summary>
public sealed class FileRenameTests
{
    private readonly List<TimeSpan> _pauses = [];

    [Fact]
    public void Retry_ScannerClosesTheFiles_Succeeds()
    {
        var failures = new Queue<Exception>([new IOException("in use", unchecked((int)0x8007_0020)), new UnauthorizedAccessException()]);
        failures.Enqueue(new IOException("a file in the folder is open", unchecked((int)0x8007_0005)));
        FileRename.Retry(Move, _pauses.Add);
        Assert.Equal(3, _pauses.Count);

        void Move()
        {
            if (failures.TryDequeue(out var failure))
            {
                throw failure;
            }
        }
    }

    [Fact]
    public void Retry_LastingFailure_IsThrownAtOnceOrAfterFiveSeconds()
    {
        Assert.Throws<FileNotFoundException>(() => FileRename.Retry(() => throw new FileNotFoundException(), _pauses.Add));
        Assert.Empty(_pauses);
        Assert.Throws<UnauthorizedAccessException>(() => FileRename.Retry(() => throw new UnauthorizedAccessException(), _pauses.Add));
        Assert.InRange(_pauses.Sum(pause => pause.TotalSeconds), 5, 6);
    }
}
