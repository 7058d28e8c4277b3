using System.Security.Cryptography;

namespace DemoFl.Mesh.Consensus;

// The loop's part in a membership change. Only a cluster of servers has one.
internal sealed partial class ConsensusLoop
{
    private volatile LoggedMembership _membership = LoggedMembership.Of(progress, rules.Self);

    /// <summary>The membership in this member's log; from any thread.</summary>
    internal LoggedMembership Membership => _membership;

    /// <inheritdoc cref="ConsensusInput.Steer"/>
    internal ValueTask SteerAsync(ConsensusInput.Steer input) => _inbox.PostAsync(input);

    /// <summary>Restarts a blank member with other founders. Does nothing if it is no longer blank.</summary>
    /// <param name="founders">The cluster's first members.</param>
    /// <param name="onlyJoins">Replaces <see cref="ConsensusRules.OnlyJoins"/>.</param>
    /// <param name="store">Makes them durable, or returns false to keep the present ones; called from the loop.</param>
    internal ValueTask RefoundAsync(IEnumerable<NodeId> founders, bool onlyJoins, Func<bool> store) =>
        _inbox.PostAsync(new Founding([.. founders], onlyJoins, store));

    private static ConsensusMachine NewMachine(ConsensusRules rules, ConsensusProgress progress, TimeSpan now) =>
        new(rules, progress, BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))), now);

    private void Take(object item)
    {
        switch (item)
        {
            case Founding m when _machine.IsBlank && m.Store():
                _machine = NewMachine(rules.FoundedBy(m.Founders) with { OnlyJoins = m.OnlyJoins }, journal.Progress, Now);
                _listener.Skipped(ConsensusSnapshot.Empty);
                break;
            case Founding:
                break;
            case ConsensusInput.Steer when files?.HasAll(_agreed) == false:
                break;
            case ConsensusInput.Received { Message: ConsensusMessage.AppendRequest request } m
                when _machine.SplitAtConfiguration(request) is var (head, tail):
                // The coordinator repeats a tail that is dropped here.
                if (Deliver(m with { Message = head }) && files?.HasAll(_agreed) != false)
                {
                    Deliver(m with { Message = tail });
                }

                break;
            default:
                Deliver(item);
                break;
        }
    }

    private void PublishMembership()
    {
        var (committed, latest, isBlank) = _membership;
        if (
            !ReferenceEquals(committed, _told.Configuration)
            || !ReferenceEquals(latest, _machine.Configuration)
            || isBlank != _machine.IsBlank
        )
        {
            _membership = new LoggedMembership(_told.Configuration, _machine.Configuration, _machine.IsBlank);
        }
    }

    private sealed record Founding(NodeId[] Founders, bool OnlyJoins, Func<bool> Store);
}

/// <summary>The membership in a member's log.</summary>
/// <param name="Committed">The last committed configuration; null while the founders are the members.</param>
/// <param name="Latest">The last configuration, committed or not.</param>
/// <param name="IsBlank">Whether the member has neither entries nor a vote.</param>
internal sealed record LoggedMembership(Configuration? Committed, Configuration? Latest, bool IsBlank)
{
    public static LoggedMembership Of(ConsensusProgress progress, NodeId self)
    {
        Configuration? UpTo(long index) =>
            progress
                .Entries.Where(e => e.Index <= index)
                .Select(e => e.Agreement)
                .OfType<Agreement.Reconfigured>()
                .LastOrDefault()
                ?.Configuration
            ?? progress.Snapshot.Configuration;

        bool counts = progress.Disk == DiskId.Unnumbered || progress.State.Disks?.Of(self) == progress.Disk;
        return new(UpTo(progress.Committed), UpTo(long.MaxValue), !counts && progress.Snapshot.Last.Index + progress.Entries.Length == 0);
    }
}
