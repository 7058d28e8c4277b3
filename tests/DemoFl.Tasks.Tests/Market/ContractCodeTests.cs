using System.Diagnostics;

namespace DemoFl.Market.Tests;

[Slow]
public sealed class ContractCodeTests
{
    private static readonly string Node = Path.Combine(Repository.Root, "tests", "DemoFl.Tasks.Tests", "Market", "Node");

    /// <summary>
    /// After a change: <c>node tests/DemoFl.Tasks.Tests/Market/Node/compile.js src/Tasks/DemoFl.Market/Contract/ModelMarket.sol >
    /// src/Tasks/DemoFl.Market/Contract/ModelMarket.hex</c>.
    /// </summary>
    [CompilerTheory]
    [InlineData(nameof(ModelMarket))]
    [InlineData(nameof(ModelEscrow))]
    public async Task Bytecode_OfTheProduct_IsWhatTheSourceCompilesTo(string contract)
    {
        using var process = Process.Start(
            new ProcessStartInfo(
                "node",
                [
                    Path.Combine(Node, "compile.js"),
                    Path.Combine(Repository.Root, "src", "Tasks", "DemoFl.Market", "Contract", $"{contract}.sol"),
                ]
            )
            {
                RedirectStandardOutput = true,
            }
        )!;
        string compiled = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        using var kept = new StreamReader(typeof(ModelMarket).Assembly.GetManifestResourceStream($"{contract}.hex")!);
        Assert.Equal(await kept.ReadToEndAsync(), compiled);
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class CompilerTheoryAttribute : TheoryAttribute
    {
        public CompilerTheoryAttribute() =>
            Skip = Directory.Exists(Path.Combine(Node, "node_modules", "solc"))
                ? null
                : "Needs Node.js and the packages of tests/DemoFl.Tasks.Tests/Market/Node: run scripts/test-deps.";
    }
}
