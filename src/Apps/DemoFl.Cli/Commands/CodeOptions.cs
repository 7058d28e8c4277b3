using System.CommandLine;
using DemoFl.Cli.Configuration;
using DemoFl.JobCode;

namespace DemoFl.Cli.Commands;

/// <summary>The options for running a job's code, at a node or on its author's machine.</summary>
internal sealed class CodeOptions
{
    private readonly Option<string?> _python = new PathOption<string?>("--code-python", ValuePaths.Program)
    {
        HelpName = "PROGRAM",
        Description = "The Python that runs a job's code. It needs the package demofl.",
    };
    private readonly Option<string?> _rscript = new PathOption<string?>("--code-rscript", ValuePaths.Program)
    {
        HelpName = "PROGRAM",
        Description = "The Rscript that runs a job's site functions in R. It needs neither Python nor the package demofl.",
    };
    private readonly Option<string?> _launcher = new("--code-launcher")
    {
        HelpName = "COMMAND",
        Description = "Starts a job's train.py inside the sandbox, such as 'torchrun --standalone --nproc-per-node 2'.",
    };
    private readonly Option<string[]> _variables = new MapOption("--code-env")
    {
        HelpName = "NAME[=VALUE]",
        Description = "An environment variable for a job's code; a name alone passes on this process's value (repeatable).",
        DefaultValueFactory = _ => [],
    };
    private readonly Option<SandboxKind> _sandbox = new("--sandbox")
    {
        Description = "The sandbox for a job's code, by default bubblewrap. A node with none never leads.",
    };
    private readonly Option<string[]> _folders = new PathOption<string[]>("--sandbox-folder", ValuePaths.File)
    {
        HelpName = "PATH",
        Description = "A further folder that a job's code may read, such as one with pretrained weights (repeatable).",
        DefaultValueFactory = _ => [],
    };
    private readonly Option<string[]> _devices = new PathOption<string[]>("--sandbox-device", ValuePaths.File)
    {
        HelpName = "PATH",
        Description = "A device that a job's code may use. A GPU such as /dev/nvidia0 comes with all that CUDA needs (repeatable).",
        DefaultValueFactory = _ => [],
    };

    public Option[] Options => [_python, _rscript, _launcher, _variables, _sandbox, _folders, _devices];

    public void AddTo(Command command) => Array.ForEach(Options, command.Options.Add);

    public bool NamesInterpreter(ParseResult parsed) => (parsed.GetValue(_python) ?? parsed.GetValue(_rscript)) is not null;

    /// <summary>The name of one of these options that is given, or null.</summary>
    public string? FirstGiven(ParseResult parsed) => Array.Find(Options, option => parsed.GetResult(option) is { Implicit: false })?.Name;

    /// <param name="parsed">The command line.</param>
    /// <param name="runsCode">Whether the command can run a job's code.</param>
    /// <param name="condition">The setting by which it would.</param>
    /// <exception cref="CliException">An option would have no effect, or is malformed.</exception>
    public CodeSettings Read(ParseResult parsed, bool runsCode, string condition)
    {
        RefuseAny(runsCode ? [] : Options, condition);
        RefuseAny(parsed.GetValue(_sandbox) == SandboxKind.None ? [_folders, _devices] : [], "a sandbox");
        return new CodeSettings
        {
            Python = parsed.GetValue(_python),
            Rscript = parsed.GetValue(_rscript),
            Launcher = parsed.GetValue(_launcher) ?? "",
            Variables = VariablesOf(parsed.GetValue(_variables)!, _variables.Name),
            Sandbox = parsed.GetValue(_sandbox),
            NamesSandbox = parsed.GetResult(_sandbox) is { Implicit: false },
            Folders = [.. parsed.GetValue(_folders)!.Select(path => Path.GetFullPath(path))],
            Devices = [.. parsed.GetValue(_devices)!.Select(path => Path.GetFullPath(path))],
        };

        void RefuseAny(Option[] unused, string missing)
        {
            if (Array.Find(unused, option => parsed.GetResult(option) is { Implicit: false }) is { } given)
            {
                throw new CliException($"{given.Name} applies to a job's code, and needs {missing}. Leave it out.");
            }
        }
    }

    /// <summary>A message never quotes an entry, whose value may be a secret.</summary>
    public static Dictionary<string, string> VariablesOf(IEnumerable<string> entries, string setting)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string[] parts in entries.Select(entry => entry.Split('=', 2)))
        {
            string name = parts[0];
            if (name is "" || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'))
            {
                throw new CliException($"{setting} is not NAME or NAME=VALUE. A name has letters, digits and underscores.");
            }

            if (name == "PYTHONPATH" || name.StartsWith("DEMOFL_", StringComparison.Ordinal))
            {
                throw new CliException($"{setting} names {name}, which DemoFl reserves for itself. Leave it out.");
            }

            if ((parts is [_, var given] ? given : CommandContext.Current.Variable(name)) is { } value)
            {
                variables[name] = value;
            }
        }

        return variables;
    }
}
