namespace DemoFl.Hosting;

/// <summary>Turns the complaints about a hot-reloaded file into diagnostics.</summary>
internal static class FileWarnings
{
    /// <summary>
    /// The callback that gets each unusable version of the file once. It keeps the current sink, because the file may be reloaded in a
    /// TLS handshake or a request handler.
    /// </summary>
    public static Action<string> For(string path)
    {
        var sink = DiagnosticSink.Current;
        return complaint =>
        {
            var diagnostic = NodeCodes.FileNotReloaded.Of(path, complaint.ReplaceLineEndings(" "));
            sink?.Withdraw(diagnostic);
            sink?.Add(diagnostic);
        };
    }
}
