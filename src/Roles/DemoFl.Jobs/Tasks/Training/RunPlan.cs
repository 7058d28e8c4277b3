using System.Text.Json.Nodes;
using DemoFl.Coordinator.Checks;
using DemoFl.Coordinator.Vectors;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Reporting;
using DemoFl.Sharing;

namespace DemoFl.Jobs;

/// <summary>
/// What a run on this machine will be made of, from its job alone. Bytes are those of vectors and models, without the framing, seals and control
/// messages around them; memory is an estimate of vectors, models and examples and of what the runtime takes for itself.
/// </summary>
internal sealed record RunPlan(JobValues Job, TrainTest Data, Model Model, int[] PartyExamples, string Folder, int? OlderCheckpoints) : IRunPlan
{
    /// <summary>Parameters, gradients, momentum and activations of a party that trains.</summary>
    private const int ModelsOfATrainer = 4;

    /// <summary>The model, the sum in doubles and the model that it makes.</summary>
    private const int ModelsOfTheServer = 4;

    /// <summary>The start model and the sum; later models are mapped.</summary>
    private const int LargeModelsOfTheServer = 2;

    /// <summary>The server's default for this model.</summary>
    private long VectorMemoryBudget => IsLarge ? 0 : VectorMemory.DefaultBytes;

    private bool IsLarge => LargeVectors.IsLarge(Model.Layout.Length);

    /// <summary>Parties of a round; of the largest, where they are in groups.</summary>
    public int Selected => Job.Rule.Groups > 0 ? (Job.Parties + Job.Rule.Groups - 1) / Job.Rule.Groups : Job.Selected();

    private string Rounds => Job.Rule.Groups > 0
        ? $"{Job.Rounds:N0}, each of {Job.Rule.Groups:N0} rounds with {Selected:N0} parties, all of them in a sum; before them one with all parties, as a roll call"
        : $"{Job.Rounds:N0}, each with {Selected:N0} parties, at least {Job.KMin:N0} in a sum{(Job.Standardize ? "; before them two with all parties, to measure the columns" : "")}";

    /// <summary>Rules reckon with whole numbers of 64 bits, one of each parameter for each update or group.</summary>
    private long RuleBytes => Job.Rule.IsMean ? 0 : (long)Model.Layout.Length * sizeof(long) * (Job.Rule.Groups > 0 ? Job.Rule.Groups : Selected);

    public long ModelBytes => (long)Model.Layout.Length * sizeof(float);

    /// <summary>What one party sends a round: the vector and its lanes. With noise it is in the widest ring, and has the number of rows.</summary>
    public long BytesUp => (Job.IsPrivate
        ? (Model.Layout.Length - Model.FixedLength + 1L) * sizeof(long)
        : (long)Model.Layout.Length * Job.Delivery.ValueBytes(Job.ValueBits)) + (Lanes.Count * sizeof(ulong));

    /// <summary>What a round's parties send together; with the rotating layout it passes on to the leaders.</summary>
    public long RoundBytesUp => BytesUp * Selected;

    /// <summary>The same with the leaders' sums that travel alone.</summary>
    private long TotalBytesUp => RoundBytesUp + (LeaderTraffic.SeparateSums(Job, Selected) * BytesUp);

    public long RoundBytesDown => ModelBytes * Selected;

    /// <summary>The rounds that measure columns are everyone's, in the widest ring, as is a table's first exact update.</summary>
    private long LargestRoundBytesUp => (Job.Standardize || Job is { HasSchema: true, IsExact: true, IsPrivate: false })
        && Job.Delivery.HasLeaders
        ? Job.Parties * (((long)Model.Layout.Length * StatisticsEncoding.RingBits / 8) + (Lanes.Count * sizeof(ulong)))
        : TotalBytesUp;

    /// <summary>Vectors beyond the server's memory for them, which lie in the run folder until the round closes.</summary>
    public long SpillBytes => Job.Delivery.ToLeaders ? 0 : Math.Max(0, LargestRoundBytesUp - VectorMemoryBudget);

    public long FolderBytes => SpillBytes + (DiskCheck.StoredModels(OlderCheckpoints, Job.Rounds, Job.ServerStep.Method) * ModelBytes);

    public long ServerMemory => IRunPlan.RuntimeBytes + ExampleBytes(Data.Train) + ExampleBytes(Data.Test)
        + (((IsLarge ? LargeModelsOfTheServer : ModelsOfTheServer) + (2 * Moments.PerParameter(Job.ServerStep.Method))) * ModelBytes)
        + RuleBytes + (Job.Delivery.ToLeaders ? 0 : Math.Min(LargestRoundBytesUp, VectorMemoryBudget));

    /// <summary>Of the process that hosts most: it reads all examples before it keeps its own.</summary>
    public long NodeMemory
    {
        get
        {
            int hosted = (Job.Parties + Job.Processes - 1) / Job.Processes;
            long own = (long)hosted * PartyExamples.Max() * ExampleBytes(Data.Train) / Data.Train.Count;
            return IRunPlan.RuntimeBytes + ExampleBytes(Data.Train) + ExampleBytes(Data.Test) + own
                + (ModelsOfATrainer * ModelBytes * Math.Min(hosted, Environment.ProcessorCount)) + (hosted * BytesUp);
        }
    }

    public long Memory => ServerMemory + (Math.Min(Job.Processes, Job.Parties) * NodeMemory);

    public JsonObject ToJson() => new()
    {
        ["model"] = Model.Name, ["parameters"] = Model.Layout.Length, ["data"] = Job.Data, ["trainExamples"] = Data.Train.Count,
        ["testExamples"] = Data.Test.Count, ["input"] = Data.Train.Input.ToString(), ["classes"] = Data.Train.Classes,
        ["parties"] = Job.Parties, ["processes"] = Math.Min(Job.Processes, Job.Parties), ["selected"] = Selected, ["rounds"] = Job.Rounds,
        ["layout"] = Job.Delivery.Name, ["leaders"] = Job.Delivery.Leaders(Job.Leaders),
        ["election"] = Job.Texts[LeaderKeys.Election.Key], ["intersect"] = Job.Texts[LeaderKeys.LeadersIntersect.Key], ["tenure"] = Job.Tenure, ["onLeaderLost"] = Job.Texts[LeaderKeys.OnLeaderLost.Key],
        ["heartbeatSeconds"] = Job.Heartbeat.TotalSeconds, ["missedBeats"] = Job.MissedBeats,
        ["epsilon"] = Job.IsPrivate ? Job.Epsilon : null, ["delta"] = Job.IsPrivate ? Job.Delta : null,
        ["fewestExamples"] = PartyExamples.Min(), ["mostExamples"] = PartyExamples.Max(),
        ["partyBytesUp"] = BytesUp, ["partyBytesDown"] = ModelBytes, ["roundBytesUp"] = RoundBytesUp, ["roundBytesDown"] = RoundBytesDown,
        ["serverMemoryBytes"] = ServerMemory, ["nodeMemoryBytes"] = NodeMemory, ["memoryBytes"] = Memory, ["spillBytes"] = SpillBytes,
        ["folder"] = Folder, ["folderBytes"] = FolderBytes,
    };

    public void Write(TextWriter output)
    {
        output.WriteLine(IRunPlan.Line("model", $"{Model.Name}, {Model.Layout.Length:N0} parameters"));
        output.WriteLine(IRunPlan.Line("data", $"{TextTable.Printable(Job.Data)}, {Data.Train.Count:N0} training and {Data.Test.Count:N0} test examples"));
        output.WriteLine(IRunPlan.Line("example", $"{Data.Train.Input}, {Data.Train.Classes} classes"));
        output.WriteLine(IRunPlan.Line("parties", $"{Job.Parties:N0} in {Math.Min(Job.Processes, Job.Parties):N0} processes"));
        output.WriteLine(IRunPlan.Line("parts", $"{PartyExamples.Min():N0} to {PartyExamples.Max():N0} examples a party ({TextTable.Printable(Job.Partition)})"));
        output.WriteLine(IRunPlan.Line("rounds", $"{Rounds}"));
        output.WriteLine(IRunPlan.Line("layout", $"{(Job.Delivery.HasLeaders ? $"{Job.Delivery.Name}, {Job.Leaders} leaders, {(Job.Compress > 0 ? "compressed to" : "ring")} {(Job.IsPrivate ? 64 : Job.ValueBits)}{(Job.Compress > 0 ? " bits" : "")}" : "plain: no privacy")}"));
        if (Job.IsPrivate)
        {
            output.WriteLine(IRunPlan.Line("epsilon", $"{Job.Epsilon} for the whole job and each {Job.Texts[PrivateJob.Unit.Key]}, delta {Job.Delta}; `demofl privacy plan` says what it costs"));
        }

        if (Job.Delivery.HasLeaders)
        {
            output.WriteLine(IRunPlan.Line("leaders", $"{CareText.Service(Job)}"));
            output.WriteLine(IRunPlan.Line("failover", $"{CareText.Loss(Job)}"));
        }

        output.WriteLine(IRunPlan.Line("party", $"{Bytes.Show(BytesUp)} up and {Bytes.Show(ModelBytes)} down a round"));
        LeaderTraffic.Write(Job, BytesUp, output);
        long down = RoundBytesDown + (Job.Delivery.ToLeaders ? RoundBytesUp : 0);
        output.WriteLine(IRunPlan.Line("round", $"{Bytes.Show(TotalBytesUp)} up and {Bytes.Show(down)} down over all its nodes"));
        output.WriteLine(IRunPlan.Line("memory", $"about {Bytes.Show(Memory)}: server {Bytes.Show(ServerMemory)}, a node process up to {Bytes.Show(NodeMemory)}"));
        output.WriteLine(IRunPlan.Line("folder", $"{TextTable.Printable(Folder)}, about {Bytes.Show(FolderBytes)}"));
    }

    private static long ExampleBytes(Dataset data) => (long)data.Count * ((data.Input.Length * sizeof(float)) + sizeof(int));
}
