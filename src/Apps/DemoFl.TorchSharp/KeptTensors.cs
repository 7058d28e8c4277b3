using DemoFl.Sdk;

namespace DemoFl.TorchSharp;

/// <summary>
/// A party's local tensors and integer buffers after its last two rounds, of which the last may be repeated. Other jobs may run while one
/// is suspended, so the latest runs each have their own.
/// </summary>
internal sealed class KeptTensors
{
    private readonly OrderedDictionary<string, SortedList<int, Dictionary<string, Tensor>>> _byRun = [];
    private SortedList<int, Dictionary<string, Tensor>> _byRound = [];

    /// <summary>Whether the party has not trained in the current run.</summary>
    public bool IsEmpty => _byRound.Count == 0;

    public void SwitchTo(string run)
    {
        _byRound = _byRun.Remove(run, out var known) ? known : [];
        if (_byRun.Count > PartyTrainer.KeptRuns)
        {
            Free(_byRun.GetAt(0).Value.Values.SelectMany(tensors => tensors.Values));
            _byRun.RemoveAt(0);
        }

        _byRun.Add(run, _byRound);
    }

    public Dictionary<string, Tensor> After(int rounds) => _byRound.LastOrDefault(kept => kept.Key <= rounds).Value ?? [];

    public void Keep(int round, IEnumerable<ModuleTensor> tensors)
    {
        int previous = _byRound.Keys.LastOrDefault(kept => kept < round);
        foreach (int outdated in _byRound.Keys.Where(kept => kept != previous).ToArray())
        {
            Free(_byRound[outdated].Values);
            _byRound.Remove(outdated);
        }

        _byRound[round] = tensors.ToDictionary(own => own.Name, own => LastingCopy(own.Value));
    }

    private static Tensor LastingCopy(Tensor value) => value.detach().cpu().clone().DetachFromDisposeScope();

    private static void Free(IEnumerable<Tensor> tensors)
    {
        foreach (var kept in tensors)
        {
            kept.Dispose();
        }
    }
}
