using System.Security.Cryptography;
using DemoFl.Marketplace.Members;

namespace DemoFl.Marketplace.Pages;

/// <summary>Uploaded and temporary files, in a private subfolder of the member's folder.</summary>
internal sealed class Uploads
{
    private static readonly string[] Kinds = [".csv", ".tsv", ".txt", ".xlsx", ".parquet", ".gz"];

    private readonly DirectoryInfo _folder;

    public Uploads(MemberFolder folder)
    {
        _folder = Directory.CreateDirectory(folder.FileFor("drafts"));
        if (!OperatingSystem.IsWindows())
        {
            _folder.UnixFileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        }
        else
        {
            Coordinator.Storage.PrivateFolder.Restrict(_folder);
        }
    }

    /// <summary>Runs a reader. Its errors show the user's name for the file instead of the internal path.</summary>
    public static T Read<T>(string path, string shown, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is InvalidDataException or FormatException)
        {
            throw new InvalidDataException(e.Message.Replace(path, shown, StringComparison.Ordinal), e);
        }
    }

    public Scratch Create(string extension) =>
        new(Path.Combine(_folder.FullName, RandomNumberGenerator.GetHexString(16, lowercase: true) + extension));

    /// <summary>Stores an uploaded table for a reader.</summary>
    public async Task<T> ReceiveAsync<T>(Stream body, string file, Func<Scratch, T> read, CancellationToken stop)
    {
        string kind = Path.GetExtension(file).ToLowerInvariant();
        if (!Kinds.Contains(kind))
        {
            throw new InvalidDataException($"{kind} is not a supported file type. Save it as CSV, Excel (.xlsx) or Parquet.");
        }

        using var upload = Create(kind);
        await using (var rows = new FileStream(upload.Path, FileMode.CreateNew))
        {
            await body.CopyToAsync(rows, stop);
        }

        return Read(upload.Path, file, () => read(upload));
    }

    public string PathOf(string draft)
    {
        if (Path.GetFileName(draft) != draft || !Kinds.Contains(Path.GetExtension(draft)))
        {
            throw new KeyNotFoundException();
        }

        string path = Path.Combine(_folder.FullName, draft);
        return File.Exists(path) ? path : throw new InvalidDataException("The file is not here any more. Choose it again.");
    }

    /// <summary>Deletes abandoned drafts at once and then hourly, until the result is disposed.</summary>
    public IDisposable KeepClean(TimeProvider clock)
    {
        DeleteAbandoned();
        var hour = TimeSpan.FromHours(1);
        return clock.CreateTimer(_ => DeleteAbandoned(), null, hour, hour);
    }

    /// <summary>A page deletes its draft when it closes, but a browser can crash. An open page keeps its draft over a restart.</summary>
    private void DeleteAbandoned()
    {
        var dayAgo = DateTime.UtcNow.AddDays(-1);
        try
        {
            foreach (var draft in _folder.GetFiles().Where(draft => draft.LastWriteTimeUtc < dayAgo))
            {
                draft.Delete();
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next hour tries again. An exception on a timer's thread would end the app, and with it the member's sales.
        }
    }

    /// <summary>A file that is deleted on disposal, unless it is kept.</summary>
    public sealed class Scratch(string path) : IDisposable
    {
        public string Path => path;

        public bool IsKept { get; set; }

        public void Dispose()
        {
            if (!IsKept)
            {
                File.Delete(path);
            }
        }
    }
}
