namespace DemoFl.Node.Tests.Examples;

public sealed class HospitalTests : FolderTests
{
    private const string Data = "generated:train=600,test=200";

    [Fact]
    public async Task TakePart_ThreeOfThem_TrainTogether()
    {
        var data = Learning.Datasets.Load(Data);
        await using var federation = await Federation.StartAsync(
            Rules.Of(3, rounds: 2), Learning.Models.Parse("softmax", data.Train.Input, data.Train.Classes), data.Test);
        using var written = new StringWriter();
        var output = TextWriter.Synchronized(written);
        string[] reasons = await Task.WhenAll(new[] { "north", "south", "west" }.Select(name => new Hospital(output).TakePartAsync(
            federation.Address, name, Folder.Path, Data, federation.LoggerOf<Node>(), CancellationToken.None)));
        Assert.Equal(["2 rounds committed", "2 rounds committed", "2 rounds committed"], reasons);
        Assert.Contains("RoundEnded", written.ToString(), StringComparison.Ordinal);
        Assert.InRange((await federation.Reports.WhenAsync<Relay.RoundReport>(r => r.Round == new Protocol.Round(2))).Accuracy, 0.6, 1);
    }

    [Fact]
    public void Document_ShowsTheExampleAsItIs() =>
        Assert.Contains(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Examples", "Hospital.cs")), File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Examples", "extending.md")), StringComparison.Ordinal);
}
