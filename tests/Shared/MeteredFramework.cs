using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace DemoFl.Tests;

/// <summary>
/// xunit, which also writes the test host's CPU time by test class into the folder that DEMOFL_CPU_FOLDER names, for
/// scripts/lib/cpu_seconds.py. Directory.Build.props selects it for every test project.
/// </summary>
internal sealed class MeteredFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    private const string FolderVariable = "DEMOFL_CPU_FOLDER";

    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName)
    {
        if (Environment.GetEnvironmentVariable(FolderVariable) is not { Length: > 0 } folder)
        {
            return base.CreateExecutor(assemblyName);
        }

        string file = Path.Combine(folder, $"{assemblyName.Name}.tsv");
        return new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink, file);
    }

    private sealed class Executor(AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics, string file)
        : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override void RunTestCases(IEnumerable<IXunitTestCase> cases, IMessageSink sink, ITestFrameworkExecutionOptions options)
        {
            // A run of pytest that a test starts belongs to that test, and must not write a file of its own.
            Environment.SetEnvironmentVariable(FolderVariable, null);
            base.RunTestCases(cases, new Meter(sink, file), options);
        }
    }

    /// <summary>Classes that run side by side get equal shares of that time, so only the total is exact.</summary>
    private sealed class Meter(IMessageSink runner, string file) : Xunit.LongLivedMarshalByRefObject, IMessageSink
    {
        private const string OutsideClasses = "(start, discovery and shared fixtures)";
        private const string StillRunning = "(processes that outlive the tests)";

        private readonly Lock _gate = new();
        private readonly List<string> _running = [];
        private readonly Dictionary<string, CpuTime> _times = [];
        private CpuTime _charged;

        public bool OnMessage(IMessageSinkMessage message)
        {
            lock (_gate)
            {
                Observe(message);
            }

            return runner.OnMessage(message);
        }

        private void Observe(IMessageSinkMessage message)
        {
            switch (message)
            {
                case ITestClassStarting starting:
                    ChargeRunningClasses();
                    _running.Add(starting.TestClass.Class.Name);
                    break;
                case ITestClassFinished finished:
                    ChargeRunningClasses();
                    _running.Remove(finished.TestClass.Class.Name);
                    break;
                case ITestAssemblyFinished:
                    // The runner may kill the host as soon as it has this message.
                    ChargeRunningClasses();
                    _times[StillRunning] = CpuTime.Below(Environment.ProcessId);
                    File.WriteAllLines(file, _times.Select(part => $"{part.Key}\t{part.Value.User:F3}\t{part.Value.System:F3}"));
                    break;
            }
        }

        private void ChargeRunningClasses()
        {
            var spent = CpuTime.Spent();
            List<string> payers = _running.Count > 0 ? _running : [OutsideClasses];
            var share = (spent - _charged) / payers.Count;
            foreach (string payer in payers)
            {
                _times[payer] = _times.GetValueOrDefault(payer) + share;
            }

            _charged = spent;
        }
    }
}
