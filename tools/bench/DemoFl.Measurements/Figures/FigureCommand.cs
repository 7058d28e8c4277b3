using System.CommandLine;
using System.Runtime.InteropServices;
using DemoFl.Measurements.Figures.Accuracy;
using DemoFl.Measurements.Figures.Compression;
using DemoFl.Measurements.Figures.Crashes;
using DemoFl.Measurements.Figures.Dropouts;
using DemoFl.Measurements.Figures.KeySetup;
using DemoFl.Measurements.Figures.Messages;
using DemoFl.Measurements.Figures.OneRound;
using DemoFl.Measurements.Figures.RoundTime;
using DemoFl.Measurements.Figures.Rules;

namespace DemoFl.Measurements.Figures;

/// <summary><c>scripts/bench figures</c>.</summary>
internal static class FigureCommand
{
    private const int Failed = 1;
    private const int Misused = 2;
    private const int Interrupted = 130;

    /// <summary>The experiments, quickest first.</summary>
    public static IReadOnlyList<IExperiment> ExperimentsOf(Workshop workshop) =>
        [
            new MessageExperiment(workshop),
            new CrashExperiment(workshop),
            new RulesExperiment(workshop),
            new CompressionExperiment(workshop),
            new KeySetupExperiment(workshop, KeySetupSweep.Leaders),
            new KeySetupExperiment(workshop, KeySetupSweep.Nodes),
            new PairwiseExperiment(workshop),
            new RoundTimeExperiment(workshop),
            new OneRoundExperiment(workshop),
            new DropoutExperiment(workshop, DropoutStudy.ManyRounds),
            new DropoutExperiment(workshop, DropoutStudy.Cnn),
            .. AccuracyStudy.All.Select(s => new AccuracyExperiment(workshop, s)),
        ];

    public static Task<int> RunAsync(string[] arguments)
    {
        var only = new Option<string[]>("--only")
        {
            Description = "Only these experiments; see --list.",
            AllowMultipleArgumentsPerToken = true,
        };
        var list = new Option<bool>("--list") { Description = "List the experiments and what is missing of each, and stop." };
        var redraw = new Option<bool>("--redraw") { Description = "Measure nothing; draw what has been measured." };
        var figures = new Option<DirectoryInfo>("--figures") { Description = "Folder of figures and data.", Required = true };
        var runs = new Option<DirectoryInfo>("--runs") { Description = "Folder of runs, finished and unfinished.", Required = true };
        var data = new Option<DirectoryInfo?>("--data") { Description = "Folder with mnist and cifar10." };
        var command = new RootCommand("Runs the papers' experiments again, as far as they are not measured yet, and draws them.")
        {
            only,
            list,
            redraw,
            figures,
            runs,
            data,
        };
        command.SetAction(
            (parsed, _) =>
            {
                var workshop = new Workshop(
                    parsed.GetValue(figures)!.FullName,
                    parsed.GetValue(runs)!.FullName,
                    parsed.GetValue(data)?.FullName,
                    Console.Out
                );
                return RunAsync(workshop, parsed.GetValue(only) ?? [], parsed.GetValue(list), parsed.GetValue(redraw));
            }
        );

        // No limit on stopping: a run that is interrupted closes its round and its processes first.
        return command.Parse(arguments).InvokeAsync(new() { ProcessTerminationTimeout = null });
    }

    private static async Task<int> RunAsync(Workshop workshop, string[] only, bool list, bool redraw)
    {
        var experiments = ExperimentsOf(workshop);
        if (only.FirstOrDefault(n => experiments.All(e => e.Name != n)) is { } unknown)
        {
            Console.Error.WriteLine(
                $"There is no experiment '{unknown}'. There are: {string.Join(", ", experiments.Select(e => e.Name))}."
            );
            return Misused;
        }

        foreach (var experiment in experiments)
        {
            experiment.Gather();
        }

        var chosen = experiments.Where(e => only.Length == 0 || only.Contains(e.Name)).ToArray();
        int exitCode = list || redraw ? 0 : await MeasureAsync(workshop, chosen);
        if (!list)
        {
            workshop.Save(experiments.SelectMany(e => e.Draw()));
            FigurePage.Refresh(workshop, experiments);
        }

        foreach (var experiment in chosen)
        {
            string state = experiment.Missing() is { Count: > 0 } missing ? $"missing: {string.Join("; ", missing)}" : "complete";
            workshop.Output.WriteLine(
                list ? $"{experiment.Name, -24} {experiment.Summary}\n{"", -24} {state}" : $"{experiment.Name, -24} {state}"
            );
        }

        return exitCode;
    }

    private static async Task<int> MeasureAsync(Workshop workshop, IEnumerable<IExperiment> experiments)
    {
        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, On);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, On);
        int exitCode = 0;
        foreach (var experiment in experiments.Where(e => e.Missing().Count > 0))
        {
            try
            {
                await experiment.RunAsync(stop.Token);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                workshop.Tell("Interrupted. The same command goes on from here.");
                return Interrupted;
            }
            catch (MeasurementException e)
            {
                // One failure does not stop the other experiments.
                workshop.Tell($"{experiment.Name}: {e.Message}");
                exitCode = Failed;
            }
        }

        return exitCode;

        void On(PosixSignalContext context)
        {
            context.Cancel = true;
            stop.Cancel();
        }
    }
}
