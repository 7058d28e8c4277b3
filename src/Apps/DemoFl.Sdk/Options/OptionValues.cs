using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using DemoFl.Sites;
using DemoFl.Tables;
using DemoFl.Wire.Connections;

namespace DemoFl.Sdk;

/// <summary>Converts options to the hosts' types. Messages name flags, which <see cref="LibraryCall"/> replaces.</summary>
internal static class OptionValues
{
    /// <summary>An empty path is refused, because an unset variable in a configuration must not switch a roster or policy off.</summary>
    [return: NotNullIfNotNull(nameof(path))]
    public static string? FullPath(string? path, [CallerArgumentExpression(nameof(path))] string option = "") =>
        path switch
        {
            null => null,
            "" => throw new FederationException($"The option {option.Split('.')[^1]} is empty. Give a path, or leave it unset."),
            _ => Path.GetFullPath(HomePath.Locate(path)),
        };

    public static ServerProxy Proxy(string? text) => text is null ? ServerProxy.FromEnvironment : ServerProxy.Parse(text);

    public static Uri[] Servers(string? text)
    {
        string[] addresses = text?.Split(',', StringSplitOptions.TrimEntries) ?? [];
        return [.. addresses.Select(Server).Distinct()];
    }

    public static int InRange(string flag, int value, int low, int high) =>
        value >= low && value <= high ? value : throw new CliException($"{flag} is {value}; it must be {low} to {high}.");

    public static DataSettings Data(string dataset, string spec, int threads)
    {
        var none = DataSettings.Empty with { Threads = threads };
        return dataset == DataSettings.Unnamed
            ? none with
            {
                Specs = new Dictionary<string, string> { [dataset] = spec },
            }
            : none.WithNamed([$"{dataset}={spec}"], []);
    }

    private static Uri Server(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is "http" or "https"
            ? address
            : throw new CliException($"--server {text} is not an address such as http://127.0.0.1:7070 or https://fl.example:7070.");
}
