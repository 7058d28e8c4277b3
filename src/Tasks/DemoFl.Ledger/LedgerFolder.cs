using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Storage;

namespace DemoFl.Ledger;

/// <summary>A ledger's files: <c>terms.json</c>, and a file for each block.</summary>
/// <param name="path">The folder.</param>
internal sealed class LedgerFolder(string path)
{
    private const string Ending = ".block";

    private string ForksFolder => Path.Combine(path, "forks");

    private string TermsFile => Path.Combine(path, "terms.json");

    /// <summary>Whether the folder holds a ledger.</summary>
    public bool Exists => File.Exists(TermsFile);

    /// <summary>Whether it holds a ledger, or the blocks of one that has lost its terms.</summary>
    public bool HasFiles => Exists || (Directory.Exists(path) && Directory.EnumerateFiles(path, $"*{Ending}").Any());

    /// <summary>Creates a ledger.</summary>
    /// <exception cref="IOException">A ledger already exists, or the folder is not writable.</exception>
    public LedgerStart Begin(LedgerTerms terms)
    {
        Directory.CreateDirectory(path);
        DurableFile.WriteNew(TermsFile, stream => stream.Write(terms.ToBytes()));
        return LedgerStart.Of(terms);
    }

    /// <summary>Opens an existing ledger, verifying every block.</summary>
    /// <inheritdoc cref="Verify()" path="/exception"/>
    public LedgerStart Open()
    {
        List<Protocol.BlockMessage.Found> titles = [];
        LedgerState? last = null;
        foreach (var state in States())
        {
            titles.Add(state.Title);
            last = state;
        }

        return new LedgerStart(last!, titles);
    }

    /// <summary>
    /// Verifies the ledger and yields only the states. Vector buffers are reused between blocks, because allocation costs more than
    /// verification.
    /// </summary>
    /// <inheritdoc cref="Verify()" path="/exception"/>
    public IEnumerable<LedgerState> States()
    {
        var spares = new Stack<long[]>();
        foreach (var (state, block) in Verify(spares))
        {
            foreach (var contribution in block?.Contributions ?? [])
            {
                spares.Push(ImmutableCollectionsMarshal.AsArray(contribution.Vector)!);
            }

            yield return state;
        }
    }

    /// <summary>Stores a block. Existing blocks at or above its height move to the <c>forks</c> folder.</summary>
    /// <exception cref="IOException">The block cannot be written, or the ledger has lost a file.</exception>
    public void Add(Block block)
    {
        RequireBlocksBefore(block.Head.Height);
        long end = block.Head.Height;
        while (File.Exists(FileOf(end)))
        {
            end++;
        }

        while (--end >= block.Head.Height)
        {
            string hash = Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(FileOf(end))));
            Directory.CreateDirectory(ForksFolder);
            FileRename.Move(
                FileOf(end),
                Path.Combine(ForksFolder, string.Create(CultureInfo.InvariantCulture, $"{end:D8}-{hash[..8]}{Ending}")),
                overwrite: true
            );
        }

        DurableFile.WriteNew(FileOf(block.Head.Height), stream => BlockFile.Write(block, stream));
    }

    /// <summary>Heights of orphaned blocks, ascending.</summary>
    public IReadOnlyList<long> Forks() =>
        Directory.Exists(ForksFolder)
            ?
            [
                .. Directory
                    .EnumerateFiles(ForksFolder, $"*{Ending}")
                    .Select(f => long.Parse(Path.GetFileName(f).AsSpan(0, 8), NumberStyles.None, CultureInfo.InvariantCulture))
                    .Order(),
            ]
            : [];

    /// <summary>The block at a height, or null.</summary>
    /// <exception cref="InvalidDataException">The block file is corrupt.</exception>
    public Block? Find(long height, LedgerTerms terms) => File.Exists(FileOf(height)) ? Read(FileOf(height), terms) : null;

    /// <summary>Recomputes the ledger from genesis and yields the state after each block.</summary>
    /// <exception cref="InvalidDataException">A block is invalid; the message names it.</exception>
    public IEnumerable<(LedgerState State, Block? Block)> Verify() => Verify(spares: null);

    private IEnumerable<(LedgerState State, Block? Block)> Verify(Stack<long[]>? spares)
    {
        if (!HasFiles)
        {
            throw new InvalidDataException($"{path} holds no ledger. Name the folder of a run with layout ledger.");
        }

        var state = LedgerState.Begin(Named(TermsFile, () => LedgerTerms.Read(File.ReadAllBytes(TermsFile))));
        yield return (state, null);
        var heights = Directory.EnumerateFiles(path, $"*{Ending}").Select(HeightOf);
        long last = heights.DefaultIfEmpty(0).Max();
        while (state.Height < last)
        {
            string file = FileOf(state.Height + 1);
            (state, var block) = Named(file, () =>
            {
                var read = Read(file, state.Terms, spares);
                return (state.And(read), read);
            });
            yield return (state, block);
        }
    }

    /// <summary>The height in a block file's name; 0 for any other name.</summary>
    private static long HeightOf(string file)
    {
        string name = Path.GetFileNameWithoutExtension(file);
        return long.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out long height) ? height : 0;
    }

    private void RequireBlocksBefore(long height)
    {
        if (!Exists || Directory.EnumerateFiles(path, $"*{Ending}").Count() < height - 1)
        {
            throw new IOException(
                $"The ledger in {path} has lost its terms or a block. Restore the files from a backup or from another member, and resume."
            );
        }
    }

    private static Block Read(string file, LedgerTerms terms, Stack<long[]>? spares = null)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 1 << 16);
        return BlockFile.Read(stream, terms, spares);
    }

    private static T Named<T>(string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is InvalidDataException or FileNotFoundException)
        {
            throw new InvalidDataException($"{file} is invalid: {(e is FileNotFoundException ? "it is missing" : e.Message)}.", e);
        }
    }

    private string FileOf(long height) => Path.Combine(path, string.Create(CultureInfo.InvariantCulture, $"{height:D8}{Ending}"));
}
