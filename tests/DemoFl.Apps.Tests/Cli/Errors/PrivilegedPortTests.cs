namespace DemoFl.Cli.Tests.Errors;

[Slow]
public sealed class PrivilegedPortTests : FolderTests
{
    [PrivilegedPortFact]
    public async Task Server_WithoutTheCapability_NamesIt()
    {
        string[] drop = Environment.IsPrivilegedProcess ? ["--bounding-set=-net_bind_service"] : [];
        string[] line = [Started.Host, TestedProgram.Path, .. Bad.ServerLine(Folder, port: "443")];
        using var server = Demofl.StartProgram("setpriv", ["--inh-caps=-net_bind_service", .. drop, .. line]);

        var (exitCode, _, error) = await server.EndAsync();

        ErrorTable.AssertSays(
            "Cannot listen on {address}:{port}: a port below 1024 needs the capability CAP_NET_BIND_SERVICE. "
                + "Grant it, as the server's systemd unit does, or name a higher port by {option}.",
            exitCode,
            error
        );
    }

    private sealed class PrivilegedPortFactAttribute : FactAttribute
    {
        private const string Limit = "/proc/sys/net/ipv4/ip_unprivileged_port_start";

        public PrivilegedPortFactAttribute() =>
            Skip = File.Exists(Limit) && File.ReadAllText(Limit) == "1024\n" ? null : "This machine does not reserve the ports below 1024.";
    }
}
