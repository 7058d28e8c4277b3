using System.Net;

namespace DemoFl.Relay.Access;

/// <summary>Who may call a method.</summary>
/// <param name="Idle">While no run is coordinated here.</param>
/// <param name="Running">While one is.</param>
internal readonly record struct AccessRule(Role Idle, Role Running)
{
    /// <summary>What a caller has to be; never <see cref="Role.Observer"/>, which depends on where the call is from.</summary>
    public Role RoleFor(IPAddress? caller, bool isRunning) => (isRunning ? Running : Idle) switch
    {
        Role.Observer => caller is not null && IPAddress.IsLoopback(caller) ? Role.Anyone : Role.Viewer,
        var role => role,
    };
}
