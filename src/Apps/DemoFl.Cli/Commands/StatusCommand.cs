using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Reports;
using DemoFl.Relay.Cluster;
using DemoFl.Relay.Services;
using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl status</c>: what a federation is doing.</summary>
internal sealed class StatusCommand
{
    private static readonly JsonFormatter Formatter = new(JsonFormatter.Settings.Default.WithFormatDefaultValues(true));
    private readonly Option<bool> _json = SharedOptions.Json();

    public OperatorOptions Server { get; } = new();

    public static Command Create() => new StatusCommand().Build();

    public Command Build()
    {
        var command = new Command("status", """
            Show a server's federation status. Remote access requires the admin token.

            Examples:
              demofl status --server http://127.0.0.1:7070
              demofl status --server https://fl.example:7070 --tls-ca ca.crt --token-file admin.token
              demofl status --server https://a.example:7070,https://b.example:7070,https://c.example:7070 --tls-ca ca.crt --token-file admin.token
            """) { _json };
        Server.AddTo(command);
        command.SetAction((parsed, cancellation) => RunAsync(parsed, cancellation));
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var (_, status) = await Server.StatusAsync(parsed, cancellation);
        var output = parsed.InvocationConfiguration.Output;
        if (parsed.GetValue(_json))
        {
            foreach (var warning in StatusDiagnostics.Of(status))
            {
                DiagnosticSink.Admit(warning);
            }

            await output.WriteLineAsync(JsonOf(status), CancellationToken.None);
            return ExitCode.Success;
        }

        await output.WriteLineAsync(TextOf(status), CancellationToken.None);
        return ExitCode.Success;
    }

    public static string JsonOf(FederationStatus status)
    {
        // Appended as text, so that the other fields keep the formatter's spacing and escapes.
        string unclosed = Formatter.Format(status)[..^1].TrimEnd();
        var diagnostics = new JsonArray([.. StatusDiagnostics.Of(status).Select(DiagnosticJson.ObjectOf)]);
        return $"{unclosed}, \"{DiagnosticJson.ListField}\": {diagnostics.ToJsonString()} }}";
    }

    /// <summary>For people. A server's words do not steer their terminal.</summary>
    public static string TextOf(FederationStatus status) => string.Join('\n', LinesOf(status).Select(TextTable.Printable));

    private static IEnumerable<string> LinesOf(FederationStatus status)
    {
        yield return $"phase     {status.Phase}";
        bool showsRun = status.Phase != ClusterWatch.Busy;
        if (showsRun)
        {
            yield return $"round     {StatusFigures.Progress(status)}";
            yield return $"term      {status.Term}";
        }

        bool coordinates = OperatorConnection.IsCoordinators(status);
        if (coordinates && status.Phase is ClusterWatch.Idle or ClusterWatch.Busy)
        {
            yield return $"nodes     {status.Nodes.Count(node => !node.Left)} online";
        }
        else if (coordinates)
        {
            yield return $"leaders   {string.Join(", ", status.Leaders)}";
            yield return $"nodes     {status.NodesPresent} present, {status.NodesKeyed} with keys";
        }

        yield return showsRun ? $"accuracy  {StatusFigures.Accuracy(status)}" : "job       private";
        if (status.RosterVersion > 0)
        {
            yield return $"roster    version {status.RosterVersion}";
        }

        foreach (var (i, job) in status.Waiting.Concat(status.Queued).Index())
        {
            yield return $"{(i == 0 ? "waiting" : "       ")}   {job}";
        }

        foreach (var (i, line) in SiteLines.Of(status).Index())
        {
            yield return $"{(i == 0 ? "sites" : "     ")}     {line}";
        }

        if (status.Outdated.Count > 0)
        {
            yield return $"upgrade   {string.Join(", ", status.Outdated)}: refused for an earlier protocol version";
        }

        for (int i = 0; i < status.Servers.Count; i++)
        {
            yield return $"{(i == 0 ? "servers" : "       ")}   {status.Servers[i].Name}: {status.Servers[i].Words}";
        }

        if (status.Advice.Length > 0)
        {
            yield return $"advice    {status.Advice}";
        }

        foreach (var warning in StatusDiagnostics.Of(status).Where(DiagnosticSink.Admit))
        {
            yield return warning.ToString();
        }
    }
}
