using DemoFl.Coordinator.Storage;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Cluster;

/// <summary>The kinds of large file in a run.</summary>
internal enum LargeFileKind
{
    /// <summary>The state that a round committed.</summary>
    State = 1,

    /// <summary>The server optimiser's state that goes with it.</summary>
    Moments = 2,

    /// <summary>The sum of a closing round.</summary>
    Sum = 3,

    /// <summary>An input or a result of a job, byte for byte.</summary>
    JobFile = 4,
}

/// <summary>A large file referenced by a journal record.</summary>
/// <param name="Job">The record's job number.</param>
/// <param name="Kind">The kind of file.</param>
/// <param name="Round">The round number.</param>
/// <param name="Hash">The content hash.</param>
internal readonly record struct LargeFile(uint Job, LargeFileKind Kind, ulong Round, Hash256 Hash)
{
    /// <summary>The description of a <see cref="LargeFileKind.JobFile"/>; null for other kinds.</summary>
    public JobFileInfo? Info { get; private init; }

    /// <exception cref="InvalidDataException">The description is malformed.</exception>
    public static LargeFile Of(uint job, JobFileInfo file)
    {
        bool isValidHash = file.Sha256.Length == 2 * Hash256.Size && file.Sha256.All(char.IsAsciiHexDigitLower);
        if (!JobFolder.IsValidName(file.Name) || !isValidHash)
        {
            throw new InvalidDataException($"The record of job {job} lists a file with an invalid name or hash.");
        }

        var hash = new Hash256(Convert.FromHexString(file.Sha256));
        return new LargeFile(job, LargeFileKind.JobFile, 0, hash) { Info = file };
    }

    /// <summary>The files of a commit; none for null.</summary>
    public static IEnumerable<LargeFile> Of(uint job, RoundCommittedRecord? commit) =>
        commit is null ? [] : Of(job, new JournalRecord { RoundCommitted = commit });

    /// <summary>The files that a server must persist before it acknowledges the record.</summary>
    public static IEnumerable<LargeFile> Of(uint job, JournalRecord record)
    {
        switch (record.RecordCase)
        {
            case JournalRecord.RecordOneofCase.RoundCommitted:
                var commit = record.RoundCommitted;
                yield return new LargeFile(job, LargeFileKind.State, commit.Round, Field.Hash(commit.ModelHash, "model_hash"));
                if (!commit.MomentsHash.IsEmpty)
                {
                    yield return new LargeFile(job, LargeFileKind.Moments, commit.Round, Field.Hash(commit.MomentsHash, "moments_hash"));
                }

                break;
            case JournalRecord.RecordOneofCase.RoundClosing:
                yield return new LargeFile(
                    job,
                    LargeFileKind.Sum,
                    record.RoundClosing.Round,
                    Field.Hash(record.RoundClosing.SumHash, "sum_hash")
                );
                break;
        }
    }
}
