using DemoFl.Canary.Tests.Parties;
using Xunit.Runner.InProc.SystemConsole;

namespace DemoFl.Canary.Tests;

/// <summary>What runs when a test starts this assembly as a program: one party of a federation. Otherwise, the tests.</summary>
internal static class Program
{
    public static Task<int> Main(string[] args) =>
        args is [PartyProcess.Canary or PartyProcess.Other, ..] ? PartyProcess.RunAsync(args) : ConsoleRunner.Run(args);
}
