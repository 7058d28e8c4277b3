using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

[assembly: TestFramework("DemoFl.Cli.Tests.ConsoleFirstFramework", "DemoFl.Cli.Tests")]

namespace DemoFl.Cli.Tests;

/// <summary>
/// Runs <see cref="ConsoleCollection"/> first, while other projects use the remaining cores. xunit would run it last, when they are done.
/// </summary>
internal sealed class ConsoleFirstFramework(IMessageSink messageSink) : XunitTestFramework(messageSink)
{
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override async void RunTestCases(
            IEnumerable<IXunitTestCase> testCases,
            IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions
        )
        {
            using var runner = new Runner(TestAssembly, testCases, DiagnosticMessageSink, executionMessageSink, executionOptions);
            await runner.RunAsync();
        }
    }

    private sealed class Runner(
        ITestAssembly assembly,
        IEnumerable<IXunitTestCase> tests,
        IMessageSink diagnostics,
        IMessageSink results,
        ITestFrameworkExecutionOptions options
    ) : XunitTestAssemblyRunner(assembly, tests, diagnostics, results, options)
    {
        protected override async Task<RunSummary> RunTestCollectionsAsync(
            IMessageBus messageBus,
            CancellationTokenSource cancellationTokenSource
        )
        {
            var all = TestCases;
            var summary = new RunSummary();
            foreach (var group in all.GroupBy(UsesConsole).OrderByDescending(part => part.Key))
            {
                TestCases = group;
                summary.Aggregate(await base.RunTestCollectionsAsync(messageBus, cancellationTokenSource));
            }

            TestCases = all;
            return summary;
        }

        private static bool UsesConsole(IXunitTestCase test) =>
            test.TestMethod.TestClass.TestCollection.DisplayName == nameof(ConsoleCollection);
    }
}
