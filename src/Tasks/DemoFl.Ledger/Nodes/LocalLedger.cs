namespace DemoFl.Ledger;

/// <summary>Runs all parties of a ledger in one process. They learn only what the ledger shows about each other.</summary>
internal static class LocalLedger
{
    /// <summary>Long timeouts: no message is lost in process, so any delay is slow computation.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10),
        Beat = TimeSpan.FromSeconds(5);

    /// <summary>Adds blocks up to the target height and returns the final state.</summary>
    /// <param name="stop">Ends the run early when it is met; null for never.</param>
    /// <param name="start">The existing chain.</param>
    /// <param name="holders">The parties, in the order of the terms.</param>
    /// <param name="blocks">Target height.</param>
    /// <param name="observer">Receives the first honest party's events; may be null.</param>
    /// <param name="cancellation">Stops the run early.</param>
    /// <exception cref="LedgerBrokenException">More parties are Byzantine than the ledger tolerates.</exception>
    public static async Task<LedgerState> RunAsync(
        StopCriterion? stop,
        LedgerStart start,
        IReadOnlyList<Holder> holders,
        long blocks,
        ILedgerObserver? observer,
        CancellationToken cancellation
    )
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var terms = start.State.Terms;
        var judge = new BlockJudge(start.State.Terms);
        var memory = new LastBlocks();
        int witness = Math.Max(0, holders.Index().FirstOrDefault(h => h.Item.GetType() == typeof(Holder)).Index);
        var nodes = new List<LedgerNode>();
        var chains = new List<LedgerChain>();
        foreach (var holder in holders)
        {
            var seen = holder.Place == witness ? observer : null;
            chains.Add(new LedgerChain(start, memory, judge, seen));
            nodes.Add(
                new LedgerNode(
                    new LedgerNodeSettings
                    {
                        Terms = terms,
                        Holder = holder,
                        Ways = new InProcessLedgerTransport(nodes, holder.Place),
                        Memory = memory,
                        Judge = judge,
                        InStepWith = nodes,
                        Blocks = blocks,
                        Stop = stop,
                        Observer = seen,
                        Patience = Patience,
                        Beat = Beat,
                    },
                    chains[^1]
                )
            );
        }

        Task[] running = [.. nodes.Select(n => Task.Run(() => n.RunAsync(ending.Token), CancellationToken.None))];
        try
        {
            await (await Task.WhenAny(running.Append(nodes[witness].Finished)));
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The blocks committed so far are a valid chain.
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return chains[witness].State;
    }
}
