using System.CommandLine;
using DemoFl.Cli.Configuration;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Sites;

namespace DemoFl.Cli.Commands;

/// <summary>A node's key <c>runtimes</c>, whose nested maps arrive as NAME.KEY=VALUE.</summary>
internal sealed class RuntimeOptions
{
    public Option<string[]> Option { get; } =
        new MapOption("--runtimes", Resolve)
        {
            IsNested = true,
            HelpName = "KEY=VALUE",
            Description =
                "A setting of a named runtime, which a job can choose for its code, as in statistics.rscript=Rscript (repeatable).",
            DefaultValueFactory = _ => [],
        };

    /// <param name="data">The datasets, with the default runtime of the other options.</param>
    /// <param name="parsed">The command line.</param>
    /// <param name="shorthand">One of those options that is given, or null.</param>
    /// <exception cref="CliException">A runtime is malformed, or would have no effect.</exception>
    public DataSettings AddTo(DataSettings data, ParseResult parsed, string? shorthand)
    {
        var entries = parsed.GetValue(Option)!.Select(EntryOf).ToArray();
        if (shorthand is not null && entries.Any(entry => entry.Runtime == RuntimeKey.Default))
        {
            throw new CliException($"{shorthand} and runtimes.default both describe the default runtime. Leave one of them out.");
        }

        var read = entries.GroupBy(entry => entry.Runtime).Select(keys => new RuntimeKeys(keys.Key, keys).Read());
        var runtimes = read.Select(runtime => runtime with { Label = LabelOf(parsed) }).ToList();
        if (runtimes is [])
        {
            return data;
        }

        if (shorthand is not null && data.Code is { Python: null, Rscript: null })
        {
            throw new CliException(
                $"{shorthand} is for the default runtime, which has no interpreter. Set it in each named runtime instead."
            );
        }

        var listedDefault = runtimes.Find(runtime => runtime.Name is "");
        data = data with { Code = listedDefault ?? data.Code, Runtimes = runtimes.FindAll(runtime => runtime.Name is not "") };
        return data.TakesCode
            ? data
            : throw new CliException("--runtimes applies to a job's code, and needs a table or data given as code:PATH. Leave it out.");
    }

    /// <summary>The same at each start of this node, and another for every other node that shares its engine or cluster.</summary>
    private static string LabelOf(ParseResult parsed)
    {
        string keys = parsed.GetValue<DirectoryInfo>(Flags.Keys)!.FullName;
        return Ask.IdOf($"{Environment.MachineName}\n{keys}\n{parsed.GetValue<string>(Flags.Name)}");
    }

    /// <summary>The message never quotes a value, which may be a secret.</summary>
    private static RuntimeEntry EntryOf(string text) =>
        RuntimeEntry.Find(text) ?? throw new CliException($"--runtimes is not NAME.KEY=VALUE. A runtime's name has {RuntimeKey.NameRule}.");

    private static string Resolve(string text, string folder)
    {
        if (RuntimeEntry.Find(text) is not { Value: not "" and var value } entry)
        {
            return text;
        }

        string resolved = entry.Key switch
        {
            "python" or "rscript" => ValuePaths.Program(value, folder),
            "folders" or "devices" or "slurm.folder" => ValuePaths.File(value, folder),
            "image" => ResolveImage(value, folder),
            _ => value,
        };
        return $"{entry.Runtime}.{entry.Key}={resolved}";
    }

    private static string ResolveImage(string image, string folder) =>
        image.Split('@') is [var file, var digest] && Path.GetExtension(file) == ".sif"
            ? $"{ValuePaths.File(file, folder)}@{digest}"
            : image;
}

/// <summary>One value of one runtime's key.</summary>
internal sealed record RuntimeEntry(string Runtime, string Key, string Value)
{
    /// <summary>Null unless the text is NAME.KEY=VALUE.</summary>
    public static RuntimeEntry? Find(string text)
    {
        if (text.Split('=', 2) is not [var path, var value])
        {
            return null;
        }

        return path.Split('.', 2) is [var name, var key] && RuntimeKey.IsName(name) ? new(name, key, value) : null;
    }
}
