using DemoFl.Learning;
using DemoFl.V1;

namespace DemoFl.Chaos.Oracle;

/// <summary>
/// Audits the servers' journals over successive snapshots. Committed rounds are identical everywhere and never change; no server regresses
/// unless it lost its disk; and each model equals, bit for bit, its predecessor plus the sum of the recorded number of nodes, so no
/// ancestor is missing. Not thread-safe.
/// </summary>
/// <param name="dimension">The parameter count d.</param>
/// <param name="nodes">The nodes that may take part in a round.</param>
/// <param name="servers">The servers' names.</param>
/// <remarks>A restarted server compacts its journal, so take a snapshot before each restart.</remarks>
internal sealed class ClusterAudit(int dimension, IReadOnlyList<string> nodes, IReadOnlyList<string> servers)
{
    private readonly SortedDictionary<ulong, RoundCommittedRecord> _committed = [];
    private readonly Dictionary<string, ulong> _last = [];
    private readonly ExactModel _model = new(dimension);
    private readonly List<string> _wrong = [];
    private ulong _compared;

    /// <summary>Committed rounds.</summary>
    public int Rounds => _committed.Count;

    /// <summary>All violations found, one line each.</summary>
    public IReadOnlyList<string> Wrong => _wrong;

    /// <summary>A one-line result: the number of verified models, or the violations.</summary>
    public override string ToString() => _wrong.Count == 0 ? $"{Rounds} models equal the oracle" : $"WRONG: {string.Join("; ", _wrong)}";

    /// <summary>Records that a server lost its disk, so its journal may regress.</summary>
    public void Forget(string server) => _last.Remove(server);

    /// <summary>Takes a snapshot of all journals and checks it.</summary>
    /// <param name="folderOf">Maps a server to its run folder.</param>
    public void Look(Func<string, string> folderOf)
    {
        foreach (string server in servers)
        {
            var commits = JournalFile
                .Read(Path.Combine(folderOf(server), "journal"))
                .Select(r => r.RoundCommitted ?? r.RunSnapshot?.LastCommit)
                .OfType<RoundCommittedRecord>()
                .ToArray();
            foreach (var commit in commits)
            {
                if (!_committed.TryAdd(commit.Round, commit) && _committed[commit.Round].ModelHash != commit.ModelHash)
                {
                    _wrong.Add($"round {commit.Round} has another model at {server} than elsewhere, or than before");
                }
            }

            ulong last = commits.LastOrDefault()?.Round ?? 0;
            if (last < _last.GetValueOrDefault(server))
            {
                _wrong.Add($"{server} had committed round {_last[server]}, and ends with round {last}");
            }

            _last[server] = last;
        }

        Compare();
    }

    /// <summary>Checks that every round reported as committed is in a journal.</summary>
    /// <param name="events">Events observed before the last <see cref="Look"/>.</param>
    public void Compare(IEnumerable<ChaosEvent> events)
    {
        foreach (var report in events.Where(ReportsCommit))
        {
            if (!_committed.ContainsKey(report.Round!.Value))
            {
                _wrong.Add($"{report.Source} said that round {report.Round} is committed, and no server has it");
            }
        }
    }

    /// <summary>
    /// Checks that servers hold the model of their last committed round. A few may not, if they crashed just after learning of the commit.
    /// </summary>
    /// <inheritdoc cref="Look" path="/param"/>
    public void CompareModels(Func<string, string> folderOf)
    {
        var last =
            from server in servers
            let commit = _committed[_last[server]]
            select (Server: server, Commit: commit, Path: CheckpointOf(server, commit));
        var there = last.Where(s => File.Exists(s.Path)).ToArray();
        if (there.Length <= servers.Count / 2)
        {
            _wrong.Add($"only {there.Length} servers have the model of their last committed round");
        }

        _wrong.AddRange(
            there
                .Where(s => ExactModel.HashOf(Safetensors.Read(s.Path).Values) != HashOf(s.Commit))
                .Select(s => $"{s.Server}: the checkpoint of round {s.Commit.Round} is not the committed model")
        );

        string CheckpointOf(string server, RoundCommittedRecord commit) => Path.Combine(folderOf(server), "checkpoints", commit.Checkpoint);
    }

    private void Compare()
    {
        foreach (var commit in _committed.Values.Where(c => c.Round > _compared && _wrong.Count == 0).ToArray())
        {
            if (!_model.TryCommit(nodes, (int)commit.Parties, HashOf(commit)))
            {
                _wrong.Add($"round {commit.Round}: the model is not that of round {_compared} and the sum of any {commit.Parties} nodes");
            }

            _compared = commit.Round;
        }
    }

    private static bool ReportsCommit(ChaosEvent happened)
    {
        bool endsWithoutAbort = happened.Kind == "roundEnded" && happened.Line["aborted"] is null;
        return happened.IsCommit || happened.Kind == "roundAgreed" || endsWithoutAbort;
    }

    private static string HashOf(RoundCommittedRecord commit) => Convert.ToHexStringLower(commit.ModelHash.Span);
}
