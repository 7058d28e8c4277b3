using System.CommandLine;
using DemoFl.Hosting.Runs;
using DemoFl.Hosting.Simulations;
using DemoFl.Sites;

namespace DemoFl.Cli.Commands;

// `demofl simulate`: the same job and options, without the protocol.
internal sealed partial class RunCommand
{
    private readonly Option<double> _dropout = new("--dropout")
    {
        HelpName = "RATE",
        Description = "Probability that a selected party misses a training round. The job's seed decides which ones do. Default: 0.",
    };

    private readonly Option<string?> _trainerHost = new("--trainer-host")
    {
        Description = "Address of the process that holds the trainers given as in-process. For use by the Python package.",
        Hidden = true,
    };

    private bool _simulates;

    public static Command CreateSimulate() => new RunCommand { _simulates = true }.BuildSimulate();

    private static string TrafficOf(RunResult result) =>
        $"With the protocol, the server would have received about {Bytes.Show(result.Rounds.Sum(round => round.BytesUp))} "
        + $"and sent {Bytes.Show(result.Rounds.Sum(round => round.BytesDown))}.";

    private Command BuildSimulate()
    {
        const string Description = """
            Compute the models of `demofl run` quickly, without a server, nodes or masks.

            Use it for experiments on data that you hold yourself, because it protects nothing. It takes jobs of training and trees.

            Examples:
              demofl simulate --set data=mnist:data/mnist --set parties=1000 --set fraction=0.1
              demofl simulate job.yaml --dropout 0.2               each selected party misses a round in five
              demofl simulate job.yaml --folder runs/a --resume    after Ctrl-C
            """;
        var command = new Command("simulate", Description) { _jobPath };
        Option[] ofJob = [_set, _party, _trainer, _dropout, _folder, _resume, _allowPlain, _minLeaders, _minKMin];
        Option[] ofOutput = [_keepCheckpoints, _report, _json, _verbose, _withText, _exitWithInput, _trainerHost];
        Array.ForEach([.. ofJob, .. ofOutput], command.Add);
        _code.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    private SimulationOptions SimulationOf(ParseResult parsed) =>
        new()
        {
            Dropout = parsed.GetValue(_dropout),
            TrainerHost = parsed.GetValue(_trainerHost) is { } address ? DatasetCatalog.AddressOf(address) : null,
        };
}
