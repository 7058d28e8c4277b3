using Microsoft.AspNetCore.Http;

namespace DemoFl.Relay.Pages;

/// <summary>The console's page, styles and scripts, embedded from the Console folder. Immutable.</summary>
internal static class ConsoleFiles
{
    private static readonly PageFiles Files = new(typeof(ConsoleFiles).Assembly, "console/");

    /// <summary>The path of the page itself, which is also served at /.</summary>
    public const string Page = "/console/index.html";

    /// <summary>The path of the task's latest drawing.</summary>
    public const string Drawing = "/console/drawing.svg";

    /// <summary>Whether there is a file of this path.</summary>
    public static bool Has(string path) => path == ReportFrame.Path || Files.Has(path);

    /// <summary>Answers with a file.</summary>
    public static Task WriteAsync(HttpContext http, string path) =>
        path == ReportFrame.Path ? ReportFrame.WriteAsync(http) : Files.WriteAsync(http, path);

    /// <summary>Responds with the given content, served like a file at this path.</summary>
    public static Task WriteAsync(HttpContext http, string path, byte[] content) => PageFiles.WriteAsync(http, path, content);
}
