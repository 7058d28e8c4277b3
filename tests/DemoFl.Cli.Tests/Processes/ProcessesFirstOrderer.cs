using Xunit.Abstractions;

[assembly: TestCollectionOrderer("DemoFl.Cli.Tests.ProcessesFirstOrderer", "DemoFl.Cli.Tests")]

namespace DemoFl.Cli.Tests;

/// <summary>Starts <see cref="ProcessCollection"/> first, because it takes as long as all the collections that run beside it.</summary>
internal sealed class ProcessesFirstOrderer : ITestCollectionOrderer
{
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderByDescending(collection => collection.DisplayName == nameof(ProcessCollection));
}
