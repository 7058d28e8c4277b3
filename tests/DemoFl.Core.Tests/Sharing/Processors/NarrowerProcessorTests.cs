using System.Diagnostics;
using System.Runtime.InteropServices;

namespace DemoFl.Sharing.Tests.Processors;

[Slow]
public sealed class NarrowerProcessorTests
{
    /// <summary>The runtime's switches, each with what then is left.</summary>
    [X64Theory]
    [InlineData("DOTNET_EnableAVX512", "")]
    [InlineData("DOTNET_EnableAVX2", "128 bits, ")]
    [InlineData("DOTNET_EnableAES", "AES False")]
    [InlineData("DOTNET_EnableHWIntrinsic", "128 bits, AES False")]
    public void Kernels_WithoutSomeInstructions_GiveTheSameBytes(string instructions, string left)
    {
        var narrower = DescribeWithout(instructions);
        Assert.Contains(left, narrower, StringComparison.Ordinal);
        Assert.Equal(Kernels.Digest(), narrower.Split(": ")[^1]);
    }

    private static string DescribeWithout(string instructions)
    {
        var start = new ProcessStartInfo("dotnet", ["exec", typeof(Program).Assembly.Location, nameof(Kernels)]) { RedirectStandardOutput = true };
        start.Environment[instructions] = "0";
        using var process = Process.Start(start)!;
        var line = process.StandardOutput.ReadToEnd().Trim();
        process.WaitForExit();
        return line;
    }

    private sealed class X64TheoryAttribute : TheoryAttribute
    {
        public X64TheoryAttribute()
        {
            if (RuntimeInformation.ProcessArchitecture != Architecture.X64)
                Skip = "these are switches for x64";
        }
    }
}
