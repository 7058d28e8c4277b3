using System.Text.Json.Serialization;
using DemoFl.Cli.Output;
using DemoFl.Coordinator.Events;
using DemoFl.Hosting.Ledgers;
using DemoFl.Ledger;

namespace DemoFl.Cli.Tests.Golden;

/// <summary>Each event's JSON and text equal the files in Events, byte for byte.</summary>
public sealed class GoldenEventTests : IDisposable
{
    private readonly StringWriter _output = new() { NewLine = "\n" };

    private EventLines Json => new(_output);

    [Fact]
    public void Coordinator_EveryEvent_MatchesItsFile() =>
        Verify("coordinator", SampleEvents.OfCoordinator, Json.On, happened => WriteText(EventWords.Of(happened, id => $"<{id}>")));

    [Fact]
    public void Round_EveryForm_MatchesItsFile() =>
        Verify("round", SampleEvents.OfRounds, Json.On, new RunLines(_output, NodeNames.None).On);

    [Fact]
    public void Node_EveryEvent_MatchesItsFile() =>
        Verify(
            "node",
            SampleEvents.OfNode,
            happened => new NodeEventLines(Json).On("ada", happened),
            happened => new NodeEventLines(Json, withText: true).On("ada", happened),
            happened => new NodeLines(_output).On("ada", happened)
        );

    [Fact]
    public void Cluster_EveryEvent_MatchesItsFile() =>
        Verify("cluster", SampleEvents.OfCluster, new ClusterEventLines(Json).On, new ClusterLines(_output, NodeNames.None, 2).On);

    [Fact]
    public void Institution_EveryEvent_MatchesItsFile() =>
        Verify(
            "institution",
            SampleEvents.OfInstitution,
            new InstitutionEventLines(Json).On,
            new InstitutionLines(_output, 2, NodeNames.None).On
        );

    [Fact]
    public void Ledger_EveryEvent_MatchesItsFile() =>
        Verify("ledger", SampleEvents.OfLedger, new LedgerLines(_output, true, null!).On, new LedgerLines(_output, false, null!).On);

    [Fact]
    public void Certificate_EveryEvent_MatchesItsFile() => Verify("certificate", SampleEvents.OfCertificate, Json.On);

    /// <summary>The JSON lines of these files are the input: those of a launcher or a job's log, and those of other releases.</summary>
    [Theory]
    [InlineData("host")]
    [InlineData("other-releases")]
    public void StoredLine_Read_HasTheTextOfItsFile(string name) =>
        Verify(name, GoldenFile.EventsIn(name), line => _output.WriteLine(line), line => WriteText(EventWords.Of(RunLine.Parse(line)!)));

    [Theory]
    [InlineData("coordinator")]
    [InlineData("round")]
    [InlineData("institution")]
    [InlineData("certificate")]
    [InlineData("host")]
    public void RunLine_Parsed_IsARecordThatWritesTheSameLine(string name) => Assert.All(GoldenFile.EventsIn(name), line =>
        {
            var parsed = RunLine.Parse(line)!;
            Assert.IsNotType<RunLine.Opaque>(parsed);
            Assert.Equal(line, parsed.ToJson());
        });

    [Fact]
    public void NodeLine_Parsed_WritesTheSameLine() =>
        Assert.All(GoldenFile.EventsIn("node"), line => Assert.Equal(line, NodeLine.Parse(line)!.ToJson()));

    [Theory]
    [InlineData("""{"event":"aLaterEvent","a":[1]}""")]
    [InlineData("""{"event":"aborted","round":"seven"}""")]
    [InlineData("""{"event":"roundCommitted"}""")]
    public void RunLine_Unreadable_IsPassedOn(string line) =>
        Assert.Equal(line, Assert.IsType<RunLine.Opaque>(RunLine.Parse(line)).ToJson());

    /// <summary>A record that its serialiser does not list would fail only when its event happens.</summary>
    [Fact]
    public void Records_All_HaveGeneratedJson()
    {
        JsonSerializerContext[] generated =
        [
            RunLineJson.Default,
            NodeLineJson.Default,
            LedgerLineJson.Default,
            ToolLineJson.Default,
            Commands.Drive.DriveLineJson.Default,
        ];
        Assert.Empty(
            from type in generated.SelectMany(context => context.GetType().Assembly.GetTypes())
            where type.IsSealed && type.IsSubclassOf(typeof(EventLine))
            where type.GetMethod(nameof(EventLine.ToFields))!.DeclaringType == typeof(EventLine)
            where generated.All(context => context.GetTypeInfo(type) is null)
            select type
        );
    }

    [Fact]
    public void PublicJson_EveryEvent_GivesTheEventsText() => Assert.All(SampleEvents.OfCoordinator, happened =>
        {
            string text = RunLine.Of(happened) is { } line ? EventWords.Of(RunLine.Read(line.Kind, line.ToFields())) : "";
            Assert.Equal(EventWords.Of(happened), text);
        });

    public void Dispose() => _output.Dispose();

    private void WriteText(string text) => _output.WriteLine(text is "" ? "(no text)" : text);

    /// <summary>Also fails if a kind of event has no sample.</summary>
    private void Verify<T>(string name, T[] samples, params Action<T>[] observers)
        where T : notnull
    {
        var kinds = typeof(T).Assembly.GetTypes().Where(type => type.BaseType == typeof(T) && type != typeof(LedgerEvent.Added));
        Assert.Empty(kinds.Except(samples.Select(sample => sample.GetType())));
        foreach (var sample in samples)
        {
            Array.ForEach(observers, observe => observe(sample));
            _output.WriteLine();
        }

        GoldenFile.Verify($"Events/{name}.txt", [_output.ToString()]);
    }
}
