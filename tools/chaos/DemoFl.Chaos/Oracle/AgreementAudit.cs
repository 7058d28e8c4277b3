using DemoFl.Learning;
using DemoFl.V1;

namespace DemoFl.Chaos.Oracle;

/// <summary>
/// Follows what institutions agree on from look to look: it is the same at all of them and stays so, every committed model is the sum of as many of their updates as
/// the log says, bit by bit, and a majority has its checkpoint, byte by byte the same wherever it is. Not thread-safe.
/// </summary>
/// <param name="dimension">d.</param>
/// <param name="institutions">Their names.</param>
internal sealed class AgreementAudit(int dimension, IReadOnlyList<string> institutions)
{
    private readonly SortedDictionary<ulong, LogEntry> _agreed = [];
    private readonly ExactModel _model = new(dimension);
    private readonly List<AgreedRound> _rounds = [];
    private readonly List<string> _wrong = [];
    private ulong _last;

    /// <summary>Rounds that are committed, and equal the oracle.</summary>
    public int Rounds => _rounds.Count;

    /// <summary>The last committed round, or 0.</summary>
    public ulong LastRound => _rounds.LastOrDefault()?.Round ?? 0;

    /// <summary>Checkpoints that were there at the last look.</summary>
    public int Checkpoints { get; private set; }

    /// <summary>Whether nothing was ever wrong.</summary>
    public bool IsRight => _wrong.Count == 0;

    /// <summary>In one line, for a result: how much was looked at, or what is wrong.</summary>
    public override string ToString() => IsRight
        ? $"{Rounds} models equal the oracle, {Checkpoints} checkpoints are alike"
        : $"WRONG: {string.Join("; ", _wrong)}";

    /// <summary>Rounds after one that were opened, and never committed though a later one was.</summary>
    public int GapsSince(ulong round) => (int)(LastRound - round) - _rounds.Count(r => r.Round > round);

    /// <summary>Looks at all that they have on their disks, after something was committed.</summary>
    /// <param name="folderOf">Where an institution keeps it.</param>
    /// <param name="isOver">
    /// Whether all know that the run is over. That an entry is committed is written down with the next one: of the last ones only what a majority has tells.
    /// </param>
    public void Look(Func<string, string> folderOf, bool isOver = false)
    {
        var files = institutions.ToDictionary(name => name, name => AgreementFile.Read(Path.Combine(folderOf(name), "agreement")));
        ulong known = isOver ? files.Values.Select(f => f.Log.Keys.LastOrDefault()).OrderDescending().ElementAt(institutions.Count / 2) : 0;
        foreach (var (name, file) in files)
        {
            foreach (var (index, entry) in file.Log.Where(e => e.Key <= Math.Max(known, file.Committed)))
            {
                if (!_agreed.TryAdd(index, entry) && !_agreed[index].Equals(entry))
                {
                    _wrong.Add($"entry {index} is {entry} at {name}, and was {_agreed[index]}");
                }
            }
        }

        ulong last = _agreed.Keys.LastOrDefault();
        if (files.Values.All(f => Math.Max(known, f.Committed) < last))
        {
            _wrong.Add($"entry {last} was committed, and is lost");
        }

        foreach (var commit in _agreed.Where(e => e.Key > _last).Select(e => e.Value.Agreement.RoundCommitted).OfType<AgreedRound>())
        {
            Take(commit);
        }

        _last = last;
        Checkpoints = _rounds.Sum(round => Compare(round, folderOf));
    }

    private void Take(AgreedRound commit)
    {
        if (_rounds.LastOrDefault() is { } before && commit.Round <= before.Round)
        {
            _wrong.Add($"round {commit.Round} is committed after round {before.Round}");
        }

        _rounds.Add(commit);
        if (IsRight && !_model.TryCommit(institutions, (int)commit.Parties, HashOf(commit)))
        {
            _wrong.Add($"round {commit.Round}: the model is not the sum of any {commit.Parties} of them");
        }
    }

    /// <summary>How many have a round's checkpoint.</summary>
    private int Compare(AgreedRound commit, Func<string, string> folderOf)
    {
        string[] files = [.. institutions.Select(name => Path.Combine(folderOf(name), "checkpoints", $"round-{commit.Round:D6}.safetensors")).Where(File.Exists)];
        if (files.Length <= institutions.Count / 2)
        {
            _wrong.Add($"round {commit.Round}: only {files.Length} have its checkpoint");
        }
        else if (files.Skip(1).Any(file => !File.ReadAllBytes(file).AsSpan().SequenceEqual(File.ReadAllBytes(files[0]))))
        {
            _wrong.Add($"round {commit.Round}: the checkpoints differ");
        }
        else if (ExactModel.HashOf(Safetensors.Read(files[0]).Values) != HashOf(commit))
        {
            _wrong.Add($"round {commit.Round}: the checkpoint is not the committed model");
        }

        return files.Length;
    }

    private static string HashOf(AgreedRound commit) => Convert.ToHexStringLower(commit.Model.Span);
}
