using System.CommandLine;
using DemoFl.Cli.Configuration;
using DemoFl.Hosting.Drivers;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;

namespace DemoFl.Cli.Commands.Drive;

/// <summary><c>demofl drive</c>: the program behind the drivers of site functions in Python and R.</summary>
internal sealed class DriveCommand
{
    private readonly Argument<FileInfo?> _jobPath = SharedOptions.JobFile();
    private readonly Option<string[]> _set = SharedOptions.Set();
    private readonly Option<DirectoryInfo> _exchange = new("--exchange")
    {
        Description = "An existing private folder for the files `request` and `reply`.",
        Required = true,
    };
    private readonly Option<uint?> _number = new("--job") { Description = "Resume this job. Repeated calls get its stored results." };
    private readonly Option<string?> _name = new("--name") { Description = "Job name. Default: the job file's name." };
    private readonly Option<string[]> _party = new("--party")
    {
        HelpName = "[NAME=]PATH",
        Description =
            "Rehearse on this machine, with a site that has this table, or without a schema any file, folder or service:FILE (repeatable).",
        DefaultValueFactory = _ => [],
    };
    private readonly Option<DirectoryInfo?> _folder = new("--folder")
    {
        Description = "Keep the rehearsal in this folder, so that --job can resume it. By default nothing is kept.",
    };
    private readonly Option<bool> _json = new("--json") { Description = "Print JSON, as this command always does.", Hidden = true };
    private readonly SampleOptions _sample = new();
    private readonly OperatorOptions _server = new();

    public static Command Create() => new DriveCommand().Build();

    private Command Build()
    {
        var command = new Command(
            "drive",
            """
            Open a job of site functions, and make the calls that arrive as JSON lines on standard input.

            The Python and R packages start this command. For single calls from a shell, use `demofl job call`.

            Examples:
              demofl drive job.yaml --exchange calls --party north.csv --party east.csv --party south.csv
              demofl drive job.yaml --exchange calls --server https://fl.example:7070 --job 7
            """
        )
        {
            _jobPath,
            _set,
            _exchange,
            _number,
            _name,
            _party,
            _folder,
            _json,
        };
        _sample.AddTo(command);
        _server.AddTo(command);
        command.Options.OfType<ProfileOption>().Single().Serving = [_party];
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var exchange = parsed.GetValue(_exchange)!;
        if (!exchange.Exists)
        {
            throw new CliException($"--exchange {exchange.FullName} is no folder. Make one that only you can read.");
        }

        var dialogue = new DriveDialogue(exchange.FullName, parsed.InvocationConfiguration.Output);
        var options = new DriverOptions(parsed.GetValue(_jobPath)?.FullName, parsed.GetValue(_set)!)
        {
            Number = parsed.GetValue(_number),
            Name = parsed.GetValue(_name),
            Progress = dialogue.Report,
        };
        options = _sample.Apply(parsed, options, CodeKey.IsSetIn(options.GivenKeys()));
        await using var session = await OpenAsync(parsed, options, cancellation);
        await dialogue.RunAsync(session, CommandContext.Current.Input, cancellation);
        return ExitCode.Success;
    }

    private Task<DriverSession> OpenAsync(ParseResult parsed, DriverOptions options, CancellationToken cancellation)
    {
        RehearsedSite[] sites =
        [
            .. parsed.GetValue(_party)!.Select(LocalParty.Parse).Select(site => new RehearsedSite(site.Name, site.Data)),
        ];
        if (sites is [])
        {
            return parsed.GetValue(_folder) is null
                ? DriverSession.OpenAsync(options, stop => _server.Connect(parsed, stop), cancellation)
                : throw new CliException("--folder keeps a rehearsal. Add --party for each site, or leave --folder out.");
        }

        if (_server.Connection.Union(_server.ClientOptions).FirstOrDefault(option => IsTyped(parsed, option)) is { } remote)
        {
            throw new CliException($"--party rehearses on this machine, and {remote.Name} is for a service. Leave one of them out.");
        }

        return DriverSession.RehearseAsync(
            options,
            new RehearsalOptions(sites) { Folder = parsed.GetValue(_folder)?.FullName },
            cancellation
        );
    }

    private static bool IsTyped(ParseResult parsed, Option option) => parsed.GetResult(option) is { Implicit: false };
}

/// <summary>The options with which a job's functions run on the analyst's machine.</summary>
internal sealed class SampleOptions
{
    private readonly Option<string?> _sample = new PathOption<string?>("--sample", ValuePaths.FileOrService)
    {
        HelpName = "PATH",
        Description =
            "Data of yours like a site's, on which each function runs first to show the shape of its result. It is not sent. "
            + "Default: rows drawn from the schema.",
    };
    private readonly CodeOptions _code = new();

    public void AddTo(Command command)
    {
        command.Add(_sample);
        _code.AddTo(command);
    }

    public DriverOptions Apply(ParseResult parsed, DriverOptions options, bool hasCode) =>
        options with
        {
            Sample = parsed.GetValue(_sample),
            Code = _code.Read(parsed, hasCode, "the job key code"),
        };
}
