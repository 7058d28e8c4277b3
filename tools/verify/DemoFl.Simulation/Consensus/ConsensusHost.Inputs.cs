namespace DemoFl.Simulation;

// Holds inputs back until the models that they need are on the disk.
internal sealed partial class ConsensusHost
{
    /// <param name="input">For the machine.</param>
    /// <param name="seen">This member's progress as the sender of a message has seen it.</param>
    public void Take(ConsensusInput input, LogPosition seen = default) =>
        WhenAwake(() =>
        {
            if (
                input is ConsensusInput.Received
                && Restores.IsUndetected(Disk)
                && new LogPosition(Disk.Saved.Last, Disk.Saved.State.Ballot).IsUpToDateWith(seen)
            )
            {
                return;
            }

            if (
                input is ConsensusInput.Received { Message: ConsensusMessage.AppendRequest whole } received
                && Machine!.SplitAtConfiguration(whole) is var (head, tail)
            )
            {
                if (Deliver(received with { Message = head }) && Machine is not null && FetchLast())
                {
                    Deliver(received with { Message = tail });
                }

                return;
            }

            Deliver(input);
        });

    /// <summary>Steps an input; false if it waits for a model.</summary>
    private bool Deliver(ConsensusInput input)
    {
        if (input is ConsensusInput.Received { Message: ConsensusMessage.AppendRequest request } received)
        {
            var rounds = Machine!.Unproven(request).Select(entry => entry.Agreement).OfType<Agreement.RoundCommitted>();
            if (rounds.FirstOrDefault(round => !Models.Has(round)) is { } missing)
            {
                Fetch(missing, received);
                return false;
            }
        }

        if (input is ConsensusInput.Propose { Agreement: Agreement.RoundCommitted made })
        {
            Models.Keep(made);
        }

        Step(input);
        if (Machine is { IsWaitingForFiles: true } && FetchLast())
        {
            Step(new ConsensusInput.FilesSaved());
        }

        return true;
    }

    /// <summary>The others' reports may be stale, so all of them are taken to have their files.</summary>
    public void Steer(MembershipTarget target) =>
        WhenAwake(() =>
        {
            if (FetchLast())
            {
                Step(new ConsensusInput.Steer(target, new(_cluster.Nodes)));
            }
        });

    /// <summary>Whether the last model is here. If not, asks a member for it, in vain if a later round is committed by now.</summary>
    private bool FetchLast()
    {
        if (Applied.Round is not { } last || Models.Has(last))
        {
            return true;
        }

        _cluster.AskForModel(Number, _randomness.Pick(_cluster.Nodes), last, () => Models.Keep(last));
        return false;
    }

    /// <summary>The sender of an uncommitted round has its model. The message waits for it, or is dropped and comes again.</summary>
    private void Fetch(Agreement.RoundCommitted round, ConsensusInput.Received message)
    {
        _cluster.Tally.Count("models fetched");
        _cluster.Trace.Note(_cluster.Events.Now, $"{Number}", $"lacks the model of round {round.Round}");
        _cluster.AskForModel(Number, message.From, round, () =>
        {
            Models.Keep(round);
            if (_randomness.OneIn(2))
            {
                Take(message);
            }
        });
    }
}
