namespace DemoFl.Simulation.Tests;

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

    private static Hash256 TraceOf(ulong seed)
    {
        var trace = new Trace(hashed: true);
        Simulations.Run(ScenarioDraw.From(seed), trace);
        return trace.Digest;
    }
}
