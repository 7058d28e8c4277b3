using System.Numerics;
using DemoFl.Sharing.Prg;
using Xunit.Runner.InProc.SystemConsole;

namespace DemoFl.Sharing.Tests.Processors;

/// <summary>What runs when a test starts this assembly as a program: all kernels, on a processor that can do less.</summary>
internal static class Program
{
    public static async Task<int> Main(string[] args)
    {
        if (args is not [nameof(Kernels)])
        {
            return await ConsoleRunner.Run(args);
        }

        Console.WriteLine(Describe());
        return 0;
    }

    /// <summary>What this processor can do, and what comes out.</summary>
    public static string Describe() => $"{Vector<byte>.Count * 8} bits, AES {AesBlocks.IsSupported}: {Kernels.Digest()}";
}
