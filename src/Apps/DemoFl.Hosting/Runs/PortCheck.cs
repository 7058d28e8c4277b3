using System.Net;
using System.Net.Sockets;

namespace DemoFl.Hosting.Runs;

/// <summary>Tries a port before anything is made: which of a server's two is taken is not seen later.</summary>
internal static class PortCheck
{
    /// <summary>Refuses to begin while one of a server's ports cannot be had.</summary>
    /// <param name="address">Where it is to listen.</param>
    /// <param name="ports">Each with the option that names it.</param>
    /// <exception cref="CliException">Says of each what keeps it, and what to do.</exception>
    public static void Require(IPAddress address, params IReadOnlyList<(string Option, int Port)> ports) =>
        Refuse([.. ports.Select(p => Problem(p.Option, address, p.Port)).OfType<PortProblem>()]);

    /// <summary>Likewise a port whose option names the address, too.</summary>
    public static void Require(string option, IPEndPoint place) =>
        Refuse(Problem(option, place.Address, place.Port, option) is { } problem ? [problem] : []);

    /// <summary>What keeps a server from listening there, and what to do; null when nothing does.</summary>
    /// <param name="option">Names the port.</param>
    /// <param name="address">The address.</param>
    /// <param name="port">The port.</param>
    /// <param name="place">Names the address.</param>
    public static PortProblem? Problem(string option, IPAddress address, int port, string place = "--listen")
    {
        if (port is < 0 or > IPEndPoint.MaxPort)
        {
            return new PortProblem($"{option} is {port}; it must be 0 to {IPEndPoint.MaxPort}.", Passes: false);
        }

        try
        {
            using var listener = new TcpListener(address, port);
            listener.Start();
            return null;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressNotAvailable)
        {
            return new PortProblem(
                $"{place} {address} is not an address of this machine. Name one that is, or 0.0.0.0 for all of them.",
                Passes: false
            );
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AccessDenied && port < 1024 && OperatingSystem.IsLinux())
        {
            return new PortProblem(
                $"Cannot listen on {address}:{port}: a port below 1024 needs the capability CAP_NET_BIND_SERVICE. "
                    + $"Grant it, as the server's systemd unit does, or name a higher port by {option}.",
                Passes: false
            );
        }
        catch (SocketException e)
        {
            return new PortProblem(
                $"Cannot listen on {address}:{port}: {MachineFailure.Reason(e)}. Stop what uses the port, or name another by {option}; 0 takes a free one.",
                MachineFailure.Passes(e)
            );
        }
    }

    private static void Refuse(PortProblem[] problems)
    {
        if (problems.Length > 0)
        {
            throw new CliException(
                string.Join(Environment.NewLine, problems.Select(p => p.Text)),
                problems.All(p => p.Passes) ? ExitCode.NotNow : ExitCode.Usage
            );
        }
    }
}

/// <summary>What keeps a server from a port.</summary>
/// <param name="Text">And what to do.</param>
/// <param name="Passes">Another program has the port.</param>
internal sealed record PortProblem(string Text, bool Passes);
