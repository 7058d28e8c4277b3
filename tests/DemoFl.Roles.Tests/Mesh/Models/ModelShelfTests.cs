using DemoFl.Mesh.Models;
using DemoFl.Coordinator.Storage;

namespace DemoFl.Mesh.Tests.Models;

public sealed class ModelShelfTests : FolderTests
{
    private static readonly Job Job = Some.Job();

    private readonly ModelShelf _shelf;

    public ModelShelfTests() => _shelf = new ModelShelf(Folder.Path, Job, new ModelSnapshot(Job.Start.Span), older: null);

    /// <summary>Who catches up gets a model for the log's sake and for its own, at the same time.</summary>
    [Fact]
    public async Task Save_OneRoundSeveralTimesAtOnce_HasItOnce()
    {
        var model = new ModelSnapshot([.. Enumerable.Repeat(0.5f, Job.Parameters.Length)]);
        using var together = new Barrier(4);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Factory.StartNew(
            () =>
            {
                together.SignalAndWait();
                _shelf.Save(new Round(1), model, null);
            },
            TaskCreationOptions.LongRunning)));

        Assert.Equal("round-000001.safetensors", Path.GetFileName(Assert.Single(Directory.GetFiles(Folder["checkpoints"]))));
    }

    [Fact]
    public void ValuesOf_ModelThatIsNotHere_IsNull()
    {
        Assert.Null(_shelf.ValuesOf(Hash256.Of([1])));
        Assert.Equal(Job.Start.ToArray(), _shelf.ValuesOf(new ModelSnapshot(Job.Start.Span).Hash)!.Value.ToArray());
    }
}
