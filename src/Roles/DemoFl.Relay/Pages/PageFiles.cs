using System.Collections.Frozen;
using System.Reflection;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Relay.Pages;

/// <summary>Pages, styles and scripts that lie in an assembly, as browsers get them: nothing from anywhere else runs beside them. Immutable.</summary>
internal sealed class PageFiles
{
    /// <summary>Nothing from anywhere else, nothing written into the page as code, nobody's frame.</summary>
    private const string ContentSecurityPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none'; "
        + "frame-src 'self'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    private static readonly FrozenDictionary<string, string> Types = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        [".html"] = "text/html; charset=utf-8",
        [".css"] = "text/css; charset=utf-8",
        [".js"] = "text/javascript; charset=utf-8",
        [".svg"] = "image/svg+xml",
    }.ToFrozenDictionary();

    private readonly FrozenDictionary<string, byte[]> _files;

    /// <param name="assembly">Where they are.</param>
    /// <param name="prefix">What their names begin with, and their paths.</param>
    public PageFiles(Assembly assembly, string prefix) => _files = assembly.GetManifestResourceNames()
        .Where(n => n.StartsWith(prefix, StringComparison.Ordinal)).ToFrozenDictionary(n => "/" + n, n => Read(assembly, n), StringComparer.Ordinal);

    /// <summary>Whether there is a file of this path.</summary>
    public bool Has(string path) => _files.ContainsKey(path);

    /// <summary>Answers with a file.</summary>
    public Task WriteAsync(HttpContext http, string path) => WriteAsync(http, path, _files[path]);

    /// <summary>Answers with what a file of this path would have.</summary>
    public static Task WriteAsync(HttpContext http, string path, byte[] content, string policy = ContentSecurityPolicy)
    {
        var headers = http.Response.Headers;
        headers.ContentSecurityPolicy = policy;
        headers.XContentTypeOptions = "nosniff";
        headers.CacheControl = "no-cache";
        (headers["Referrer-Policy"], headers["Cross-Origin-Resource-Policy"]) = ("no-referrer", "same-origin");
        (http.Response.ContentType, http.Response.ContentLength) = (Types[Path.GetExtension(path)], content.Length);
        return HttpMethods.IsHead(http.Request.Method) ? Task.CompletedTask : http.Response.Body.WriteAsync(content).AsTask();
    }

    private static byte[] Read(Assembly assembly, string name)
    {
        using var stream = assembly.GetManifestResourceStream(name)!;
        byte[] content = new byte[stream.Length];
        stream.ReadExactly(content);
        return content;
    }
}
