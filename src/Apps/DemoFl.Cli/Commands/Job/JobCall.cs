using System.CommandLine;
using System.Text;
using System.Text.Json;
using DemoFl.Cli.Commands.Drive;
using DemoFl.Hosting.Drivers;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;
using DemoFl.Tables;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job call</c>.</summary>
internal sealed class JobCall
{
    /// <summary>As text, a float takes about three times its eight bytes.</summary>
    private const long MaxFileBytes = 3L * FunctionCall.MaxBytes;

    private const string ArgumentsFlag = "--arguments";
    private const string BySiteFlag = "--by-site";
    private const string ReturnsFlag = "--returns";

    private readonly Argument<uint> _number = JobCommand.Number();
    private readonly Argument<string> _function = new("FUNCTION") { Description = "The site function's name." };
    private readonly Option<string?> _arguments = Json(
        ArgumentsFlag,
        "The arguments by name. Write 1.0 for a float, and 1 for an integer."
    );
    private readonly Option<string?> _bySite = Json(BySiteFlag, "For a released function: further arguments under each site's name.");
    private readonly Option<string?> _returns = Json(ReturnsFlag, "An example of the result, so that the function need not run here.");
    private readonly Option<int?> _maxRows = new("--max-rows") { Description = "For a released function: the most rows of one site." };
    private readonly Option<FileInfo?> _file = new("--file")
    {
        HelpName = "FILE",
        Description = "The job's file. Its code then runs on this machine first, to show the shape of the result.",
    };
    private readonly Option<string[]> _set = SharedOptions.Set();
    private readonly Option<bool> _json = new("--json") { Description = "Print JSON, as this command always does.", Hidden = true };
    private readonly SampleOptions _sample = new();
    private readonly OperatorOptions _server = new();

    public static Command Create() => new JobCall().Build();

    /// <summary>Joins @FILE to its option. As a word of its own, it would name a file of further words.</summary>
    public static string[] WithFilesJoined(string[] args)
    {
        var words = new List<string>();
        foreach (string word in args)
        {
            if (word.StartsWith('@') && words is ["job", "call", .., ArgumentsFlag or BySiteFlag or ReturnsFlag])
            {
                words[^1] += $"={word}";
                continue;
            }

            words.Add(word);
        }

        return [.. words];
    }

    private static Option<string?> Json(string name, string description) =>
        new(name) { HelpName = "JSON", Description = $"{description} Or @FILE, with the JSON in that file." };

    private static T? Read<T>(ParseResult parsed, Option<string?> option, Func<JsonElement, T> convert)
        where T : CallValue
    {
        if (parsed.GetValue(option) is not { } text)
        {
            return null;
        }

        try
        {
            byte[] content = text.StartsWith('@') ? ContentOf(HomePath.Locate(text[1..])) : Encoding.UTF8.GetBytes(text);
            using var stream = new MemoryStream(content);
            using var json = JsonDocument.Parse(stream, new JsonDocumentOptions { AllowDuplicateProperties = false });
            return convert(json.RootElement);
        }
        catch (Exception e) when (e is JsonException or InvalidDataException)
        {
            throw new CliException($"{option.Name} cannot be used: {e.Message.TrimEnd('.')}. See `demofl job call --help`.");
        }
    }

    private static byte[] ContentOf(string path) =>
        Hosting.Runs.JobPaths.LengthOf(path) <= MaxFileBytes
            ? File.ReadAllBytes(path)
            : throw new InvalidDataException($"{path} has more than {MaxFileBytes >> 20} MiB, so split the call");

    private Command Build()
    {
        var command = new Command(
            "call",
            """
            Call a site function of an open job, and print the total as JSON. Ctrl-C cancels the call, and leaves the job open.

            Examples:
              demofl job call 7 newton --arguments '{"beta": [0.0, 0.0, 0.0]}' --file job.yaml
              demofl job call 7 moments --returns '{"n": 0, "sum": [0.0, 0.0]}'
            """
        )
        {
            _number,
            _function,
            _arguments,
            _bySite,
            _returns,
            _maxRows,
            _file,
            _set,
            _json,
        };
        _sample.AddTo(command);
        _server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        string function = parsed.GetValue(_function)!;
        var request = new DriverRequest(function, Read(parsed, _arguments, CallJson.Arguments) ?? new MapValue())
        {
            SiteArguments = Read(parsed, _bySite, CallJson.ArgumentsBySite),
            MaxRows = parsed.GetValue(_maxRows),
        };
        var options = OptionsOf(parsed);

        // Once the call is under way, Ctrl-C must leave the connection open, so that the server hears of the cancellation.
        using var stop = new CancellationTokenSource();
        var opening = cancellation.Register(stop.Cancel);
        await using var session = await DriverSession.OpenAsync(options, token => _server.Connect(parsed, token), stop.Token);
        await opening.DisposeAsync();
        var example = Read<CallValue>(parsed, _returns, session.IsReleased(function) ? CallJson.Released : CallJson.Summed);
        try
        {
            await session.SkipStoredAsync(cancellation);
            var result = await session.CallAsync(request with { Returns = example }, cancellation);
            await parsed.InvocationConfiguration.Output.WriteLineAsync(CallJson.TextOf(result.Value), CancellationToken.None);
            return ExitCode.Success;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            throw new CliException($"The call is cancelled, and job {options.Number} stays open.", ExitCode.Interrupted);
        }
        catch (Exception e) when (DriverSession.IsFailedCall(e))
        {
            throw new CliException(e.Message, e is CallFailedException ? ExitCode.Failed : ExitCode.Usage);
        }
    }

    private DriverOptions OptionsOf(ParseResult parsed)
    {
        var error = parsed.InvocationConfiguration.Error;
        string function = parsed.GetValue(_function)!;
        var options = new DriverOptions(parsed.GetValue(_file)?.FullName, parsed.GetValue(_set)!)
        {
            Number = parsed.GetValue(_number),
            Progress = (reason, time) => error.WriteLine($"{function}: {reason} ({time.TotalSeconds:0} s)"),
        };
        bool hasCode = CodeKey.IsSetIn(options.GivenKeys());
        if (!hasCode && parsed.GetValue(_returns) is null)
        {
            throw new CliException(
                "The shape of the result is unknown. Give the job's --file, so that its code runs here first, or an example as --returns."
            );
        }

        return _sample.Apply(parsed, options, hasCode);
    }
}
