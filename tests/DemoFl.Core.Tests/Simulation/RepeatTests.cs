namespace DemoFl.Simulation.Tests;

[Slow]
public class RepeatTests
{
    [Fact]
    public void Run_SameSeedTwice_HasTheSameTrace()
    {
        var before = default(Hash256);
        ulong last = Effort.Of(20ul, 60ul);
        for (ulong seed = 0; seed <= last; seed++)
        {
            var first = TraceOf(seed);
            Assert.True(first == TraceOf(seed), $"seed {seed} ran differently the second time");
            Assert.True(first != before, $"seeds {seed - 1} and {seed} ran alike");
            before = first;
        }
    }

    [Fact]
    public void PrintDigests_TwoSeeds_ListsTheHashOfEachTrace()
    {
        using var output = new StringWriter { NewLine = "\n" };
        Assert.Equal(0, SimulateCommand.PrintDigests(Subject.Federation, 3, 4, output));
        Assert.Equal($"3 {TraceOf(3)}\n4 {TraceOf(4)}\n", output.ToString());
    }

    private static Hash256 TraceOf(ulong seed)
    {
        var trace = new Trace(hashed: true);
        Simulations.Run(ScenarioDraw.From(seed), trace);
        return trace.Digest;
    }
}
