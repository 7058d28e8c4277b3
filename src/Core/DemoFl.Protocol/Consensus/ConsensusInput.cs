namespace DemoFl.Protocol;

/// <summary>What happens to an institution's consensus. The host has authenticated every speaker.</summary>
internal abstract record ConsensusInput
{
    private ConsensusInput()
    {
    }

    /// <summary>
    /// Another institution said something. An answer says that what its entries stand for is safe here, too: of everything that neither the message nor this machine knows
    /// to be committed, such as the model of an <see cref="Agreement.RoundCommitted"/>, the host has it durable before the machine sees the message. Until then
    /// it holds the message back, or drops it: the coordinator asks again. Who sent it has the model, unless a later round has been committed since.
    /// What is committed already is safe with a majority without this institution, and very old models may be nowhere any more.
    /// </summary>
    public sealed record Received(NodeId From, ConsensusMessage Message) : ConsensusInput;

    /// <summary>
    /// The host wants this agreed. Answered at once by <see cref="ConsensusEffect.ProposalAccepted"/> or <see cref="ConsensusEffect.ProposalRefused"/>.
    /// </summary>
    /// <param name="Number">The host's own, for the answer.</param>
    /// <param name="Agreement">
    /// Anything but a <see cref="Agreement.BallotOpened"/>. The model of a <see cref="Agreement.RoundCommitted"/> is durable here.
    /// </param>
    public sealed record Propose(long Number, Agreement Agreement) : ConsensusInput;

    /// <summary>What the last agreements stand for is durable here, above all the last model: answers <see cref="ConsensusMachine.IsWaitingForFiles"/>.</summary>
    public sealed record FilesSaved : ConsensusInput;

    /// <summary>Lets a coordinator take the next step of a membership change. The host repeats it every few heartbeats.</summary>
    /// <param name="Target">The newest membership that the host knows of, or null.</param>
    /// <param name="HaveFiles">The members, this one included, that recently had every file that their applied entries need.</param>
    public sealed record Steer(MembershipTarget? Target, ValueList<NodeId> HaveFiles) : ConsensusInput;

    /// <summary>Time has passed.</summary>
    public sealed record Tick : ConsensusInput;
}
