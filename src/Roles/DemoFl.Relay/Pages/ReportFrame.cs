using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Relay.Pages;

/// <summary>
/// The empty frame in which the console shows a job's result.html. A frame's own request has no token, so the console fetches the page and
/// posts it there. The sandbox gives the frame an origin of its own, which cannot read that token, and no script of the page runs.
/// </summary>
internal static class ReportFrame
{
    public const string Path = "/console/report.html";

    private const string Script = """
        addEventListener('message', ({ source, data, ports: [port] }) => {
          if (source !== parent) return
          document.documentElement.innerHTML = data
          document.body.style.cssText = 'margin: 0; padding: 0'
          const sendHeight = () => port.postMessage(document.documentElement.offsetHeight)
          new ResizeObserver(sendHeight).observe(document.documentElement)

          // A browser calls no observer of a frame that is out of view.
          sendHeight()
        })
        """;

    private static readonly byte[] Page = Encoding.UTF8.GetBytes($"<!DOCTYPE html><html lang=\"en\"><script>{Script}</script></html>");

    /// <summary>A browser reads every line ending as a line feed before it hashes a script.</summary>
    private static readonly string ScriptHash = Convert.ToBase64String(
        SHA256.HashData(Encoding.UTF8.GetBytes(Script.ReplaceLineEndings("\n")))
    );

    private static readonly string Policy =
        $"sandbox allow-scripts allow-downloads; default-src 'none'; script-src 'sha256-{ScriptHash}'; style-src 'unsafe-inline'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'self'";

    public static Task WriteAsync(HttpContext http) => PageFiles.WriteAsync(http, Path, Page, Policy);
}
