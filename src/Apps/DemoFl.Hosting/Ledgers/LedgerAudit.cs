using DemoFl.Ledger;

namespace DemoFl.Hosting.Ledgers;

/// <summary>Verifies a run folder: recomputes the blocks, and compares them with the signed tip and the model file.</summary>
/// <param name="folder">The run folder.</param>
internal sealed class LedgerAudit(string folder)
{
    private (LedgerModel Model, long Block, float[] Values)? _file;
    private UnfinishedLedger? _unfinished;

    /// <summary>The run folder's full path.</summary>
    public string Folder => Path.GetFullPath(folder);

    public string BlocksFolder => Path.Combine(folder, LedgerRun.FolderName);

    /// <summary>The state after the last valid block; null if the terms are invalid.</summary>
    public LedgerState? Last { get; private set; }

    public LedgerTally? Tally { get; private set; }

    public LedgerTip? Tip { get; private set; }

    /// <summary>The model file's preprocessing; null without a file.</summary>
    public LedgerModel? Model => _file?.Model;

    /// <summary>The block whose model the file holds; null without a file.</summary>
    public long? ModelBlock => _file?.Block;

    /// <summary>The reason why the folder's last run failed, or null.</summary>
    public string? Failure => _unfinished?.Failure;

    /// <summary>Whether the run has reached its end. A run that has left no mark shows it by the model of its last block.</summary>
    public bool IsFinished
    {
        get
        {
            bool hasModel = Last is not null && (ModelBlock == Last.Height || Tip?.Exported == Last.Height);
            return hasModel && Failure is null && !(_unfinished?.Blocks > Last!.Height);
        }
    }

    /// <summary>The outcome of the run and of a successful verification, without a full stop.</summary>
    public string Headline
    {
        get
        {
            string parties = $"{Last!.Terms.Holders.Length} parties";
            if (IsFinished)
            {
                return $"{Last.Height} blocks of {parties}, all verified";
            }

            string blocks = _unfinished is null ? $"{Last.Height} blocks" : $"{Last.Height} of {_unfinished.Blocks} blocks";
            string outcome = Failure is null ? "is not finished: it has" : "failed after";
            return $"The run of {parties} {outcome} {blocks}";
        }
    }

    /// <summary>Sentences on the run, the model file and the chain's end, after a successful verification.</summary>
    public string[] Findings =>
        [
            .. RunFindings(),
            ModelFinding(),
            Tip is null
                ? $"There is no signed {LedgerTip.FileName}, so later blocks may exist and scales without a schema are unchecked."
                : $"No block is missing up to {Tip.Height}, the end that {Last!.Terms.Holders[Tip.Signer].Name} signed.",
        ];

    private string ModelFile => Path.Combine(folder, LedgerModel.FileName);

    private string TipFile => Path.Combine(BlocksFolder, LedgerTip.FileName);

    /// <summary>Returns the first problem, or null. Problems of blocks come first.</summary>
    /// <param name="expected">The hexadecimal hash of a block that the chain must contain, or null.</param>
    /// <param name="visit">Receives the state after each block.</param>
    public string? Verify(string? expected, Action<LedgerState> visit)
    {
        string? problem = null;
        try
        {
            foreach (var state in new LedgerFolder(BlocksFolder).States())
            {
                Last = state;
                if (state.Height == 0)
                {
                    // Read before the blocks are listed, so that a running ledger does not seem to lack any.
                    Tally = new LedgerTally(state.Terms);
                    problem = ReadFiles(state.Terms);
                }
                else
                {
                    Tally!.Add(state);
                    visit(state);
                }

                problem ??= Compare(state);
                expected = state.Last.ToString().Equals(expected, StringComparison.OrdinalIgnoreCase) ? null : expected;
            }
        }
        catch (InvalidDataException e)
        {
            return e.Message;
        }

        return problem
            ?? Missing(TipFile, Tip?.Height)
            ?? Missing(ModelFile, ModelBlock)
            ?? (expected is null ? null : $"No block has the hash {expected}: blocks are missing at the end, or this is another chain.");
    }

    /// <summary>Reads the tip and the model file; returns their problem, or null.</summary>
    private string? ReadFiles(LedgerTerms terms)
    {
        try
        {
            _unfinished = UnfinishedLedger.Read(folder);
            Tip = LedgerTip.Read(BlocksFolder, terms);
            if (!File.Exists(ModelFile))
            {
                return null;
            }

            _file = LedgerModel.Read(ModelFile, terms);
            if (_file is null)
            {
                return Mismatch("its architecture or schema differs");
            }

            if (ModelBlock < Tip?.Exported)
            {
                return Mismatch($"it is from block {ModelBlock}, and block {Tip!.Exported} was exported");
            }

            if (Tip?.Exported is not null && Tip.Preprocessing != Model!.Preprocessing)
            {
                return Mismatch("its columns or scales differ");
            }

            return null;
        }
        catch (InvalidDataException e)
        {
            return e.Message;
        }
    }

    private string? Compare(LedgerState state)
    {
        if (Tip?.Height == state.Height && Tip.Block != state.Last)
        {
            return $"Block {state.Height} is not the one that {TipFile} names. Copy the ledger again.";
        }

        if (_file is var (model, block, values) && block == state.Height && !values.AsSpan().SequenceEqual(model.ValuesAt(state)))
        {
            return Mismatch($"its weights differ from those of block {block}");
        }

        return null;
    }

    private string Mismatch(string reason) => $"{ModelFile} is not this ledger's model: {reason}. Resume the run to write it again.";

    private string? Missing(string witness, long? height) =>
        height > Last!.Height
            ? $"Blocks are missing at the end: the last is {Last.Height}, and {witness} names block {height}. Copy them from another party."
            : null;

    private IEnumerable<string> RunFindings()
    {
        if (IsFinished)
        {
            yield break;
        }

        yield return Failure ?? "It still runs, was stopped, or has crashed.";
        if (Last!.Height > 0)
        {
            yield return "The blocks so far are valid.";
        }
    }

    private string ModelFinding()
    {
        if (ModelBlock is null)
        {
            return $"There is no {LedgerModel.FileName} to check. Resume the run to write it.";
        }

        if (ModelBlock == Last!.Height)
        {
            return $"{LedgerModel.FileName} is the model of the last block, bit for bit.";
        }

        return $"{LedgerModel.FileName} is the model of block {ModelBlock}, not of the last. Resume the run to update it.";
    }
}
