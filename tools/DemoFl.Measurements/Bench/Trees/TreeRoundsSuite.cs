namespace DemoFl.Measurements.Bench.Trees;

/// <summary>Federated trees with one process per party: masking overhead, and scaling to ten times the rows, columns or parties.</summary>
internal sealed class TreeRoundsSuite : ISuite
{
    private const int Growth = 10,
        Rounds = 10,
        Repetitions = 3;
    private static readonly Federation Usual = new(Parties: 10, Rows: 10_000, Columns: 28);

    public string Name => "tree-rounds";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        if (isQuick)
        {
            var (masked, plain) = await CompareAsync(Usual with { Rows = 500 }, rounds: 1, repetitions: 1);
            return
            [
                Row.Compare("tree-rounds", "s", [.. masked.Select(m => m.Seconds)], [.. plain.Select(m => m.Seconds)], Budget.AtMost(2.5)),
            ];
        }

        var (usual, open) = await CompareAsync(Usual, Rounds, Repetitions);
        List<Row> measured =
        [
            Row.Compare("tree-rounds", "s", [.. usual.Select(m => m.Seconds)], [.. open.Select(m => m.Seconds)], Budget.AtMost(2.5)),
        ];
        foreach (
            var (name, federation) in new[]
            {
                ("rows", Usual with { Rows = Usual.Rows * Growth }),
                ("columns", Usual with { Columns = Usual.Columns * Growth }),
                ("parties", Usual with { Parties = Usual.Parties * Growth }),
            }
        )
        {
            var (masked, _) = await CompareAsync(federation, Rounds, repetitions: 1, isMaskedAlone: true);
            measured.Add(
                Row.AtMost($"tree-rounds-{name}", "s", 1.1 * Growth * Quantile.Median([.. usual.Select(m => m.Seconds)]), masked[0].Seconds)
            );
            measured.Add(
                Row.AtMost(
                    $"tree-rounds-{name}-memory",
                    "MB",
                    1.1 * Growth * Quantile.Median([.. usual.Select(m => m.Megabytes)]),
                    masked[0].Megabytes
                )
            );
        }

        // A million rows each.
        var (large, openly) = await CompareAsync(Usual with { Rows = Usual.Rows * Growth * Growth }, Rounds, repetitions: 1);
        measured.Add(Row.Compare("tree-rounds-large", "s", [large[0].Seconds], [openly[0].Seconds], Budget.AtMost(1.3)));
        return measured;
    }

    /// <summary>Runs with masks and without in turns.</summary>
    private static async Task<(TreeProcesses[] Masked, TreeProcesses[] Plain)> CompareAsync(
        Federation federation,
        int rounds,
        int repetitions,
        bool isMaskedAlone = false
    )
    {
        var folder = Directory.CreateTempSubdirectory("demofl-trees-");
        try
        {
            var made = new SyntheticRows(federation.Columns);
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "schema.json"), made.Task.Schema.ToJson());
            for (int party = 0; party < federation.Parties; party++)
            {
                made.Write(Path.Combine(folder.FullName, $"{party}.csv"), federation.Rows);
            }

            List<TreeProcesses> masked = [],
                plain = [];
            for (int repetition = 0; repetition < repetitions; repetition++)
            {
                masked.Add(await RunAsync(federation, folder.FullName, Layout.Masked, rounds));
                if (!isMaskedAlone)
                {
                    plain.Add(await RunAsync(federation, folder.FullName, Layout.Plain, rounds));
                }
            }

            return ([.. masked], [.. plain]);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static Task<TreeProcesses> RunAsync(Federation federation, string folder, Layout layout, int rounds) =>
        TreeProcesses.RunAsync(
            folder,
            TreeProcesses.TablesOf(folder, federation.Parties),
            "trees",
            [$"rounds={rounds}", $"layout={layout.ToString().ToLowerInvariant()}", "held-out=0"]
        );

    private sealed record Federation(int Parties, int Rows, int Columns);
}
