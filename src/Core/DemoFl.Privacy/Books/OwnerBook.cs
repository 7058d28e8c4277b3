using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using DemoFl.Storage;

namespace DemoFl.Privacy;

/// <summary>
/// A dataset's disclosure log and privacy budget, in one file next to it that all runs and node names share. It prevents differencing
/// attacks, in which two aggregates are subtracted. Deleting the file while no node runs resets all protection. Safe across threads and
/// processes.
/// </summary>
internal sealed partial class OwnerBook
{
    /// <summary>
    /// The maximum number of dataset versions or column sets with exact answers. After that, only recorded ones are answered.
    /// </summary>
    public const int MostAnswers = 100;

    /// <summary>
    /// The maximum number of distinct noisy queries over all versions. A repeated query gets the same noise, but many similar ones would
    /// average it out.
    /// </summary>
    public const int MostNoised = 300;

    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan LockRetryInterval = TimeSpan.FromMilliseconds(20);

    private readonly string _path;

    /// <summary>The contents of a log without a file, which stays empty; otherwise null.</summary>
    private readonly DisclosureLogFile? _transient;

    /// <summary>The entry nonces as of the last head. They cover every head that peers hold, unless it is newer.</summary>
    private ImmutableArray<ulong> _marks = [];

    private OwnerBook(string path, byte[] key, DisclosureLogFile? transient = null)
    {
        _path = path;
        Key = key;
        _transient = transient;
    }

    /// <summary>The dataset's secret 32-byte key for salts and noise.</summary>
    public byte[] Key { get; }

    /// <summary>Whether an answer has been recorded through this instance, or found to repeat a recorded one.</summary>
    internal bool HasEntered { get; private set; }

    private static string Outdated =>
        "its disclosure log is a stale copy, as after a restored backup: other nodes have seen answers that it lacks; its owner must put "
        + "the newest copy back (without one, stop the node and remove the file, which allows all that was refused)";

    /// <summary>The salt of <see cref="ColumnVersion"/>s.</summary>
    public ulong Salt => BitConverter.ToUInt64(Key);

    /// <summary>Opens the log, creating it if necessary.</summary>
    /// <exception cref="IOException">The log cannot be read or written.</exception>
    /// <exception cref="UnauthorizedAccessException">The folder may not be written.</exception>
    /// <exception cref="InvalidDataException">The log is corrupt.</exception>
    public static OwnerBook Open(string path)
    {
        using var fileLock = AcquireLock(path);
        if (IsNew(path))
        {
            Write(path, DisclosureLogFile.Create());
        }

        return new OwnerBook(path, Read(path).Key);
    }

    /// <summary>Whether there is no log yet.</summary>
    /// <exception cref="InvalidDataException">There was one, and it has lost entries while a node used it.</exception>
    internal static bool IsNew(string path) => SharedLogs.Read(path, Continues).IsEmpty && !File.Exists(path);

    /// <summary>Returns the reason why earlier disclosures forbid these answers, or null. Records nothing.</summary>
    /// <inheritdoc cref="Open" path="/exception"/>
    public string? RefusalOf(ExactAnswers answers) => RefusalOf(answers, Load());

    /// <summary>Records exact answers before they are sent.</summary>
    /// <exception cref="BookRefusalException">Earlier disclosures forbid the answers.</exception>
    /// <inheritdoc cref="Open" path="/exception"/>
    public void Enter(ExactAnswers answers) => Enter(answers, isApproved: false);

    /// <summary>Records exact answers. Those that the owner has approved are never refused.</summary>
    internal void Enter(ExactAnswers answers, bool isApproved)
    {
        using var fileLock = Lock();
        var log = LoadUsable();
        if (With(answers, log.Answers, isApproved) is { } entries)
        {
            WriteNext(log with { Answers = entries });
        }

        HasEntered = true;
    }

    /// <summary>Records a noisy query before it is answered.</summary>
    /// <param name="question">A hash of the query and of the data that it reads.</param>
    /// <param name="isApproved">Whether the owner has approved it, so that it may exceed the limit.</param>
    /// <exception cref="BookRefusalException">The limit on distinct noisy queries is reached.</exception>
    /// <inheritdoc cref="Open" path="/exception"/>
    internal void EnterNoised(ulong question, bool isApproved)
    {
        using var fileLock = Lock();
        var log = LoadUsable();
        bool isCovered = log.Noised.Contains(question) || (isApproved && log.Noised.Length >= MostNoised);
        if (!isCovered)
        {
            RequireNoisyRoom(log, question);
            WriteNext(log with { Noised = log.Noised.Add(question) });
        }

        HasEntered = true;
    }

    /// <summary>The dataset's cumulative privacy loss over all versions and jobs.</summary>
    /// <inheritdoc cref="Open" path="/exception"/>
    public PrivacyLoss Loss() => PrivacyLoss.Of(Load().Spent);

    /// <summary>Charges the privacy budget before an answer is sent. There are no refunds, even if the answer is never used.</summary>
    /// <param name="spending">The answer's cost.</param>
    /// <param name="cap">The owner's lifetime budget.</param>
    /// <param name="ahead">The job's remaining cost, so that it is refused at the start and not midway; null for none.</param>
    /// <exception cref="BookRefusalException">The budget would be exceeded.</exception>
    /// <inheritdoc cref="Open" path="/exception"/>
    public void Spend(PrivacySpending spending, PrivacyBudget cap, PrivacySpending? ahead = null)
    {
        using var fileLock = Lock();
        var log = LoadUsable();
        var next = spending.AddedTo(log.Spent);
        double epsilon = PrivacyLoss.Of(ahead is { } rest ? rest.AddedTo(next) : next).EpsilonAt(cap.Delta);
        if (!cap.Covers(epsilon))
        {
            throw new BookRefusalException(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"its dataset has spent an epsilon of {PrivacyLoss.Of(log.Spent).EpsilonAt(cap.Delta):G3} of its lifetime privacy "
                        + $"budget of {cap.Epsilon:G3}, and this job would make it {epsilon:G3}; ask with a smaller epsilon"
                )
            );
        }

        WriteNext(log with { Spent = next });
    }

    /// <summary>The log's signed position, sent to peers with every answer.</summary>
    /// <inheritdoc cref="Open" path="/exception"/>
    public BookHead Head()
    {
        var log = Load();
        _marks = log.Marks;
        return BookHead.Sign(log.Signer, log.Marks.Length, log.Marks.LastOrDefault());
    }

    /// <summary>
    /// Detects a rollback: returns a refusal if a peer has seen an entry that this log lacks. The log then refuses permanently. Returns
    /// null if the log has the entry or never signed it.
    /// </summary>
    /// <param name="seen">The head that a peer has stored.</param>
    /// <inheritdoc cref="Open" path="/exception"/>
    public string? RefusalAfter(BookHead seen)
    {
        if (Has(seen, _marks) || !seen.IsGenuine())
        {
            return null;
        }

        using var fileLock = Lock();
        var log = Load();
        if (Has(seen, log.Marks) || !BookHead.Sign(log.Signer, 0, 0).Book.Span.SequenceEqual(seen.Book.Span))
        {
            return null;
        }

        Store(log with { IsOutdated = true });
        return Outdated;
    }

    private static bool Has(BookHead seen, ImmutableArray<ulong> marks) =>
        seen.Entries == 0 || (seen.Entries <= marks.Length && marks[seen.Entries - 1] == seen.Mark);

    /// <summary>The contents, unless the file has been replaced or is known to be a stale copy.</summary>
    private DisclosureLogFile LoadUsable()
    {
        var log = Load();
        if (!log.Key.AsSpan().SequenceEqual(Key))
        {
            throw new IOException($"{_path} was replaced while it was in use; ask again.");
        }

        return log.IsOutdated ? throw new BookRefusalException(Outdated) : log;
    }

    /// <summary>Stores the contents under a new entry nonce, by which peers can later detect a rollback.</summary>
    private void WriteNext(DisclosureLogFile log) =>
        Store(log with { Marks = log.Marks.Add(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)))) });

    private string? RefusalOf(ExactAnswers answers, DisclosureLogFile log) => RefusalOf(answers, log.Answers);

    private DisclosureLogFile Load() => _transient ?? Read(_path);

    private FileStream? Lock() => _transient is null ? AcquireLock(_path) : null;

    private void Store(DisclosureLogFile log)
    {
        if (_transient is null)
        {
            Write(_path, log);
        }
    }

    private static DisclosureLogFile Read(string path) =>
        SharedLogs.Parse<DisclosureLogFile>(path, Continues, (content, _) => DisclosureLogFile.Parse(content.ToArray(), path));

    private static void Write(string path, DisclosureLogFile log)
    {
        var bytes = log.ToBytes();
        DurableFile.Write(path, file => file.Write(bytes.Span), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        SharedLogs.Remember(path, bytes, log);
    }

    /// <summary>A stale copy may have diverged from the newest one, which its owner is asked to put back.</summary>
    private static bool Continues(ReadOnlySpan<byte> later, ReadOnlySpan<byte> earlier)
    {
        if (TryParse(earlier) is not { } before || before is { Marks: [], Inherited: [] })
        {
            return true;
        }

        if (TryParse(later) is not { } now || !now.HasKeyOf(before))
        {
            return false;
        }

        bool hasInherited = before.Inherited.All(IsKept);
        return before.IsOutdated || (hasInherited && now.Marks.AsSpan().StartsWith(before.Marks.AsSpan()));

        bool IsKept(LogAccount known) => now.Inherited.Any(kept => kept.Id == known.Id && kept.Entries >= known.Entries);
    }

    private static DisclosureLogFile? TryParse(ReadOnlySpan<byte> content)
    {
        try
        {
            return DisclosureLogFile.Parse(content.ToArray(), path: "");
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Takes the exclusive file lock, since nodes with different names may share a dataset.</summary>
    internal static FileStream AcquireLock(string path)
    {
        for (long begin = Environment.TickCount64; ; Thread.Sleep(LockRetryInterval))
        {
            try
            {
                return new FileStream($"{path}.lock", FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            }
            catch (IOException e)
                when (e is not (DirectoryNotFoundException or FileNotFoundException)
                    && Environment.TickCount64 - begin < LockTimeout.TotalMilliseconds
                )
            {
                // Another node holds the lock briefly; retry.
            }
        }
    }
}
