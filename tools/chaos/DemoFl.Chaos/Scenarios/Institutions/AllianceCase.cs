namespace DemoFl.Chaos.Scenarios.Institutions;

/// <summary>One fault among institutions.</summary>
/// <param name="Fault">As results call it.</param>
/// <param name="Role">To whom.</param>
/// <param name="Run">Makes it, ends it, and looks at what comes of it.</param>
internal sealed record AllianceCase(string Fault, string Role, Func<AllianceRun, Task> Run);
