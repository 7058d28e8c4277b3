using System.Collections.Immutable;
using System.Globalization;
using System.Text;

namespace DemoFl.Protocol;

/// <summary>
/// A round request: the parameters that all nodes must share in a round of any task. The coordinator signs it, and its hash goes into every
/// mask seed and digest, so nodes given different requests cannot complete a sum. It has all that a leader needs, so nodes can lead tasks
/// that they do not implement.
/// </summary>
internal abstract record RoundOrder
{
    /// <summary>The run.</summary>
    public abstract RunId Run { get; init; }

    /// <summary>The round.</summary>
    public abstract Round Round { get; init; }

    /// <summary>The aggregation mode.</summary>
    public abstract Layout Layout { get; init; }

    /// <summary>The parties selected, sorted by id.</summary>
    public abstract ImmutableArray<NodeId> Participants { get; init; }

    /// <summary>The smallest |B| whose sum may be revealed. Equals the participant count in an all-or-nothing round.</summary>
    public abstract int KMin { get; init; }

    /// <summary>Time limit from the round's start to the end of uploads; the cap, if deadlines follow progress.</summary>
    public abstract TimeSpan UploadDeadline { get; init; }

    /// <summary>Time limit from the end of uploads to the commit.</summary>
    public abstract TimeSpan CloseDeadline { get; init; }

    /// <summary>Hash of the round's input state, which parties fetch from the coordinator.</summary>
    public abstract Hash256 Content { get; }

    /// <summary>Whether a round of fixed parties has no content, and only finds out who is ready. No vector leaves in it.</summary>
    internal bool IsOnlyRollCall => this is SubjectOrder { Length: 1 } && Content == default;

    /// <summary>The round as a warning names it: in the job's own count, which repeats and evaluations do not raise.</summary>
    public string InWords() =>
        this switch
        {
            RoundSpec { Details: { Purpose: RoundPurpose.Evaluation, Index: 0 } } => "the evaluation",
            RoundSpec { Details: { Purpose: RoundPurpose.Evaluation } details } => $"the evaluation after round {details.Index}",
            RoundSpec { Training.Stage: TrainingStage.Training, Details: { } details } => $"round {details.Index}",
            RoundSpec { Details: null } or { Noise: not null } => $"round {Round}",
            _ => $"protocol round {Round}",
        };

    /// <summary>Number of values in an answer.</summary>
    public abstract int Length { get; }

    /// <summary>The number of 64-bit counters (lanes) that are aggregated beside the vector.</summary>
    public virtual int LaneCount => 5;

    /// <summary>Whether a checksum follows the counters of every answer and every leader's sum. Tasks never see it.</summary>
    public bool HasChecksum { get; init; }

    /// <summary>
    /// Whether each party has the same group in every round of the run, and refuses any other. Without <see cref="Groups"/>, all are one.
    /// </summary>
    public bool HasFixedParties { get; init; }

    /// <summary>The number of each participant's group, in a run that has several. A sum then covers only whole groups.</summary>
    public ValueList<int> Groups { get; init; }

    /// <summary>Whether the request states <see cref="Groups"/>.</summary>
    public bool HasGroups => Groups.Count > 0;

    /// <summary>The <see cref="CodeBinding.TermsOf">terms</see> of the job's training code; null if the request states none.</summary>
    internal Hash256? CodeTerms { get; init; }

    /// <summary>The way in which the leaders' sums reach the coordinator.</summary>
    public ReleasePath Path { get; init; }

    /// <summary>Whether parties mask under their standing nonces, and leaders send locked sums in advance.</summary>
    public bool LocksSums => Path != ReleasePath.Separate;

    /// <summary>k: sums are taken in Z_2^k.</summary>
    public abstract int RingBits { get; }

    /// <summary>Whether answers are ring words. Otherwise they are float32, which only plain mode can sum.</summary>
    public abstract bool IsInRing { get; }

    /// <summary>The noise that each leader adds to its sum; null for none.</summary>
    public virtual NoiseTerms? Noise => null;

    /// <summary>Whether a party answers by training locally, which may outlast the round: see <see cref="UnsentUpdate{T}"/>.</summary>
    public bool AsksForTraining => this is RoundSpec { Purpose: not RoundPurpose.Evaluation } || Noise is { Plan: not null };

    /// <summary>Whether the round measures a training run's model, and leaves it unchanged.</summary>
    public bool EvaluatesModel => this is RoundSpec { Purpose: RoundPurpose.Evaluation };

    /// <summary>The signature's domain separator.</summary>
    public abstract string SignatureDomain { get; }

    /// <summary>Hash of the statement.</summary>
    public abstract Hash256 Digest { get; }

    /// <summary>The properties of the aggregation mode.</summary>
    public Delivery Delivery => Delivery.Of(Layout);

    /// <summary>Size of an answer in bytes, excluding the aggregated counters; up to 2 GiB.</summary>
    public int ByteLength => checked((int)LongByteLength);

    /// <summary><see cref="ByteLength"/> at any size.</summary>
    public long LongByteLength => (long)Length * (IsInRing ? RingBits / 8 : sizeof(float));

    /// <summary>The canonical bytes that the coordinator signs.</summary>
    public abstract byte[] Statement();

    /// <summary>Whether the round may take a path. A round with noise must be able to outlive a crash, since it is paid for.</summary>
    internal bool Admits(ReleasePath path, LeaderSet? leaders)
    {
        if (Layout != Layout.Masked || leaders is null)
        {
            return path == ReleasePath.Separate;
        }

        return path != ReleasePath.Immediate
            || (KMin == Participants.Length && Noise is null && leaders.Seats.All(seat => Participants.Contains(seat.Holder)));
    }

    /// <summary>
    /// Ends a statement. The switches are signed: a checksum from only some parties would describe their inputs, and the rules of each
    /// path, like those of fixed parties, hold only if all nodes follow them.
    /// </summary>
    private protected CanonicalWriter WithSwitches(CanonicalWriter writer)
    {
        writer = HasChecksum ? writer.Text("checksum") : writer;
        writer = HasFixedParties ? writer.Text("fixed-parties") : writer;
        writer = HasGroups ? Groups.Aggregate(writer.Text("groups").Int32(Groups.Count), (w, group) => w.Int32(group)) : writer;
        writer = CodeTerms is { } terms ? writer.Text("code-terms").Hash(terms) : writer;
        return LocksSums ? writer.Text(Path == ReleasePath.Locked ? "locked" : "immediate") : writer;
    }

    /// <summary>Leaves out <see cref="ByteLength"/>, which throws above 2 GiB.</summary>
    protected virtual bool PrintMembers(StringBuilder builder)
    {
        builder.Append(CultureInfo.InvariantCulture, $"Run = {Run}, Round = {Round}, Layout = {Layout}, KMin = {KMin}, ");
        builder.Append(CultureInfo.InvariantCulture, $"Content = {Content}, Length = {Length}, RingBits = {RingBits}, Digest = {Digest}");
        return true;
    }
}
