using DemoFl.Identity;
using DemoFl.Ledger;

namespace DemoFl.Hosting.Ledgers;

/// <summary>Keeps a party's files beside the blocks: its signed tip, the rejected blocks and the model. Thread-safe.</summary>
internal sealed class LedgerRecorder : ILedgerObserver, IDisposable
{
    private readonly Lock _gate = new();
    private readonly string _folder;
    private readonly LedgerModel _model;
    private readonly IdentityKey _key;
    private readonly ILedgerObserver _next;
    private readonly RejectionLog _rejections;
    private LedgerTip _tip;

    /// <param name="folder">The run folder.</param>
    /// <param name="terms">The ledger's terms.</param>
    /// <param name="model">The model to export.</param>
    /// <param name="key">The key of one of the parties.</param>
    /// <param name="next">Receives each event once it is recorded.</param>
    /// <exception cref="InvalidDataException">The stored ledger was trained with other columns or scales.</exception>
    public LedgerRecorder(string folder, LedgerTerms terms, LedgerModel model, IdentityKey key, ILedgerObserver next)
    {
        _folder = folder;
        _model = model;
        _key = key;
        _next = next;
        _rejections = new RejectionLog(Blocks);
        var ledger = new LedgerFolder(Blocks);
        var stored = ledger.Exists ? LedgerTip.Read(Blocks, ledger.States().First().Terms) : null;
        if (stored is not null && stored.Preprocessing != model.Preprocessing)
        {
            throw Changed(folder);
        }

        int signer = terms.Holders.Index().First(party => party.Item.Key.AsSpan().SequenceEqual(key.PublicKey.Span)).Index;
        _tip = new LedgerTip(signer, stored?.Height ?? 0, stored?.Block ?? terms.Hash, model.Preprocessing, stored?.Exported);
    }

    /// <summary>The height that the folder has reached according to its tip.</summary>
    public long Height => _tip.Height;

    private string Blocks => Path.Combine(_folder, LedgerRun.FolderName);

    public static InvalidDataException Changed(string folder) =>
        new($"{folder} has a ledger with different parameters: its data or keys have changed. Put them back, or start another run.");

    public void Dispose() => _rejections.Dispose();

    public void On(LedgerEvent happened)
    {
        lock (_gate)
        {
            if (happened is LedgerEvent.Added added)
            {
                Sign(added.State, _tip.Exported);
            }
            else if (happened is LedgerEvent.Refused refused)
            {
                _rejections.Add(refused);
            }

            _next.On(happened);
        }
    }

    /// <summary>Writes the model file and returns its path.</summary>
    public string Export(LedgerState state)
    {
        lock (_gate)
        {
            string path = _model.Write(_folder, state);
            Sign(state, exported: state.Height);
            return path;
        }
    }

    private void Sign(LedgerState state, long? exported)
    {
        _tip = _tip with { Height = state.Height, Block = state.Last, Exported = exported };
        _tip.Write(Blocks, state.Terms, _key);
    }
}
