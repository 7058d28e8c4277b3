using System.Collections.Concurrent;
using DemoFl.Protocol;
using DemoFl.Storage;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Ledger;

/// <summary>
/// Durable storage of a standalone party: the ledger, plus its voting state and own contribution in the <c>holder</c> folder.
/// </summary>
internal sealed class FolderMemory : ILedgerMemory
{
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<Hash256, long> _heights;
    private readonly LedgerFolder _ledger;
    private readonly LedgerTerms _terms;
    private readonly string _path;
    private Hash256? _locked;

    /// <param name="ledger">The ledger.</param>
    /// <param name="path">Its folder.</param>
    /// <param name="start">The ledger's verified content.</param>
    /// <exception cref="InvalidDataException">The saved voting state is corrupt; the message names the file.</exception>
    public FolderMemory(LedgerFolder ledger, string path, LedgerStart start)
    {
        _ledger = ledger;
        _terms = start.State.Terms;
        _path = Path.Combine(path, "holder");
        _heights = new ConcurrentDictionary<Hash256, long>(start.Titles.Select(t => KeyValuePair.Create(t.Block, t.Height)));
        Directory.CreateDirectory(_path);
        Promise = File.Exists(PromiseFile) ? Read() : null;
    }

    /// <inheritdoc/>
    public SavedPromise? Promise { get; }

    private string PromiseFile => Path.Combine(_path, "promise");

    private string LockedFile => Path.Combine(_path, "locked.block");

    private string OwnFile => Path.Combine(_path, "own.vector");

    /// <inheritdoc/>
    public void Save(SavedPromise promise, Block? locked)
    {
        if (locked is not null && locked.Head.Hash != _locked)
        {
            DurableFile.Write(LockedFile, stream => stream.Write(locked.ToBytes()));
            _locked = locked.Head.Hash;
        }

        var saved = promise.Promise;
        var record = new LedgerPromise
        {
            Height = (ulong)saved.Height,
            Attempt = (uint)saved.Attempt,
            Locked = ToWire(saved.Locked),
            Valid = ToWire(saved.Valid),
        };
        record.Words.AddRange(saved.Words.Select(w => LedgerWords.ToWire(0, w, default)));
        record.Proof.AddRange(promise.Proof.Select(w => LedgerWords.ToWire(w.From, w.Message, w.Signature)));
        DurableFile.Write(PromiseFile, stream => record.WriteTo(stream));
    }

    /// <inheritdoc/>
    public Block? FindLocked(Hash256 block) =>
        File.Exists(LockedFile) && Block.Read(File.ReadAllBytes(LockedFile), _terms) is var locked && locked.Head.Hash == block
            ? locked
            : null;

    /// <inheritdoc/>
    public Contribution? FindOwn(Hash256 last)
    {
        if (!File.Exists(OwnFile))
        {
            return null;
        }

        byte[] bytes = File.ReadAllBytes(OwnFile);
        return bytes.AsSpan().StartsWith(last.ToArray()) ? Contribution.Read(bytes[Hash256.Size..], _terms) : null;
    }

    /// <inheritdoc/>
    public void SaveOwn(Hash256 last, Contribution own) => DurableFile.Write(OwnFile, stream =>
        {
            stream.Write(last.ToArray());
            stream.Write(own.ToBytes());
        });

    /// <inheritdoc/>
    public void Add(Block block)
    {
        lock (_gate)
        {
            _ledger.Add(block);
            _heights[block.Head.Hash] = block.Head.Height;
        }
    }

    /// <inheritdoc/>
    public Block? Behind(Hash256 last)
    {
        lock (_gate)
        {
            return _heights.TryGetValue(last, out long height) && _ledger.Find(height + 1, _terms) is { } next && next.Head.Previous == last
                ? next
                : null;
        }
    }

    private SavedPromise Read()
    {
        try
        {
            var record = LedgerPromise.Parser.ParseFrom(File.ReadAllBytes(PromiseFile));
            SignedWord[] proof =
            [
                .. record.Proof.Select(LedgerWords.FromWire).Select(w => new SignedWord(w.Holder, w.Message, w.Signature)),
            ];
            return new SavedPromise(
                new BlockPromise(Field.Index(record.Height, "height"), (int)record.Attempt)
                {
                    Locked = FromWire(record.Locked),
                    Valid = FromWire(record.Valid),
                    Words = [.. record.Words.Select(w => LedgerWords.FromWire(w).Message)],
                    Proof = [.. proof.Select(w => new SaidVote(w.From, (BlockMessage.Vote)w.Message))],
                },
                proof
            );
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or WireFormatException or InvalidCastException)
        {
            throw new InvalidDataException(
                $"{PromiseFile} is damaged, and without it this party could vote twice. "
                    + "Restore it from a copy that was made after the party last ran, or take part in a ledger with another key.",
                e
            );
        }
    }

    private static LedgerChoice? ToWire(BlockChoice? choice) =>
        choice is { } made ? new LedgerChoice { Block = Field.Of(made.Block), Attempt = (uint)made.Attempt } : null;

    private static BlockChoice? FromWire(LedgerChoice? choice) =>
        choice is null ? null : new BlockChoice(Field.Hash(choice.Block, "block"), (int)choice.Attempt);
}
