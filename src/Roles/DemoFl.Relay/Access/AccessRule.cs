namespace DemoFl.Relay.Access;

/// <summary>Who may call a method.</summary>
/// <param name="Idle">While no run is coordinated here.</param>
/// <param name="Running">While one is.</param>
internal readonly record struct AccessRule(Role Idle, Role Running);
