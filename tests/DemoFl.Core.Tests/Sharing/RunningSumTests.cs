namespace DemoFl.Sharing.Tests;

public sealed class RunningSumTests
{
    private readonly List<string> _steps = [];
    private readonly RunningSum<string> _sum;

    public RunningSumTests() => _sum = new RunningSum<string>(item => _steps.Add($"+{item}"), item => _steps.Add($"-{item}"), Run);

    [Fact]
    public async Task MakeAsync_AfterWhatCame_AddsWhatIsMissingAndTakesOffWhatIsTooMuch()
    {
        await _sum.AddAsync("a");
        await _sum.AddAsync("b");
        await _sum.MakeAsync(["b", "c"]);
        Assert.Equal(["+a", "+b", "-a", "+c"], _steps);
    }

    [Fact]
    public async Task MakeAsync_Again_ChangesWhatIsDifferent()
    {
        await _sum.MakeAsync(["a", "b"]);
        await _sum.MakeAsync(["a"]);
        await _sum.MakeAsync(["a"]);
        Assert.Equal(["+a", "+b", "-b"], _steps);
    }

    [Fact]
    public async Task AddAsync_OnceTheSumWasAskedFor_ChangesNothing()
    {
        await _sum.MakeAsync(["a"]);
        await _sum.AddAsync("b");
        Assert.Equal(["+a"], _steps);
    }

    [Fact]
    public async Task AddAsync_ManyWhileOneIsUnderWay_AreAddedTogetherAndOnce()
    {
        var (gate, runs) = (new TaskCompletionSource(), 0);
        var sum = new RunningSum<string>(_steps.Add, _ => { }, async work =>
        {
            runs++;
            await gate.Task;
            work();
        });
        Task[] adding = [sum.AddAsync("a"), sum.AddAsync("b"), sum.AddAsync("c")];
        gate.SetResult();
        await Task.WhenAll(adding);
        Assert.Equal(["a", "b", "c"], _steps);
        Assert.Equal(1, runs);
    }

    [Fact]
    public async Task MakeAsync_AfterWorkThatFailed_SaysSo()
    {
        var sum = new RunningSum<string>(item => _steps.Add(item == "a" ? throw new InvalidDataException("torn") : item), _ => { }, Run);
        await sum.AddAsync("a");
        await Assert.ThrowsAsync<InvalidDataException>(() => sum.MakeAsync(["b"]));
    }

    private static Task Run(Action work)
    {
        work();
        return Task.CompletedTask;
    }
}
