using DemoFl.Coordinator.Events;

namespace DemoFl.Coordinator.Tests.Migration;

public sealed class StoredEventsTests
{
    [Theory]
    [InlineData("""{"event":"classicalKeys","name":"ada"}""", "lacked ML-KEM")]
    [InlineData("""{"event":"legacyNodes","diagnostic":{"code":"earlier-nodes-averaging","text":"as stored"}}""", "as stored")]
    public void Read_RetiredKind_IsAWarning(string stored, string text)
    {
        var line = RunLine.Parse(stored);

        Assert.Contains(text, RunLine.DiagnosticOf(line)?.Text, StringComparison.Ordinal);
    }
}
