using System.CommandLine;
using DemoFl.Learning;
using DemoFl.Sites;
using DemoFl.Tables;

namespace DemoFl.Cli.Configuration;

/// <summary>An option or argument whose text contains paths. Options of files and folders need no such mark.</summary>
internal interface IPathOption
{
    /// <summary>The value with its relative paths resolved against a folder.</summary>
    string Resolve(string value, string folder);
}

/// <inheritdoc cref="IPathOption"/>
/// <remarks>Without a function, the whole value is a path.</remarks>
internal sealed class PathOption<T>(string name, Func<string, string, string>? resolve = null) : Option<T>(name), IPathOption
{
    public string Resolve(string value, string folder) => (resolve ?? ValuePaths.File)(value, folder);
}

/// <inheritdoc cref="PathOption{T}"/>
internal sealed class PathArgument<T>(string name, Func<string, string, string>? resolve = null) : Argument<T>(name), IPathOption
{
    public string Resolve(string value, string folder) => (resolve ?? ValuePaths.File)(value, folder);
}

/// <summary>A repeatable option of NAME=VALUE pairs, which a configuration file may write as a map.</summary>
/// <remarks>Without a function, the values have no paths.</remarks>
internal sealed class MapOption(string name, Func<string, string, string>? resolve = null) : Option<string[]>(name), IPathOption
{
    /// <summary>Whether the file's map may hold maps and lists. Dots then join the names, and a list repeats its name.</summary>
    public bool IsNested { get; init; }

    public string Resolve(string value, string folder) => resolve?.Invoke(value, folder) ?? value;
}

/// <summary>A folder whose default is relative to the configuration file, or else to the working folder.</summary>
internal sealed class FolderOption : Option<DirectoryInfo>
{
    public FolderOption(string name, string relativeDefault, params string[] aliases)
        : base(name, aliases)
    {
        RelativeDefault = relativeDefault;
        DefaultValueFactory = _ => new DirectoryInfo(CommandContext.Current.PathOf(relativeDefault));
    }

    public string RelativeDefault { get; }
}

/// <summary>Resolves the paths in each kind of value against a folder.</summary>
internal static class ValuePaths
{
    public static string File(string path, string folder) => Path.GetFullPath(HomePath.Expand(path), folder);

    /// <summary>A program without a folder is looked up on the PATH.</summary>
    public static string Program(string path, string folder) => Path.GetFileName(path) == path ? path : File(path, folder);

    public static string Trainer(string address, string folder) =>
        address.Split(':', 2) is ["unix", not "" and var path] ? $"unix:{File(path, folder)}" : address;

    public static string FileOrService(string data, string folder) =>
        DataSettings.ServicePathOf(data) is null
            ? File(data, folder)
            : DataSettings.ServicePrefix + File(data[DataSettings.ServicePrefix.Length..], folder);

    public static string Data(string spec, string folder) =>
        spec switch
        {
            _ when DataSettings.IsTrainer(spec) => DataSettings.TrainerPrefix + Trainer(spec[DataSettings.TrainerPrefix.Length..], folder),
            _ when DataSettings.ServicePathOf(spec) is not null => FileOrService(spec, folder),
            _ when DataSettings.CodePathOf(spec) is not null => DataSettings.CodePrefix
                + File(spec[DataSettings.CodePrefix.Length..], folder),
            _ => Datasets.Resolve(spec, folder),
        };

    public static string NamedData(string text, string folder) =>
        text.Split('=', 2) is [var name, not "" and var spec] ? $"{name}={Data(spec, folder)}" : text;
}
