using System.Diagnostics;
using System.Globalization;

namespace DemoFl.Measurements.Processes;

/// <summary>
/// The Python for baselines (numpy, pandas, XGBoost, PyTorch): Debian's, unless <see cref="Variable"/> names another. Newer releases are
/// faster.
/// </summary>
internal static class PeerPython
{
    public const string Variable = "DEMOFL_PYTHON";

    private const string Debians = "/usr/bin/python3";
    private const string Lacking = "ModuleNotFoundError: No module named '";

    /// <summary>Appended to every script: prints the loaded packages' versions as the last line of standard error.</summary>
    private const string Releases = """

        import sys
        print(*(f'{name} {sys.modules[name].__version__}' for name in ('torch', 'xgboost', 'pandas', 'numpy', 'gmpy2') if name in sys.modules), sep=', ', file=sys.stderr)
        """;

    private static string? _lastReleases;

    public static string Program => Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } named ? named : Debians;

    /// <summary>Returns the numbers on each output line; empty, with a notice, if a package is missing.</summary>
    /// <param name="script">The program.</param>
    /// <param name="arguments">The values of <c>sys.argv[1:]</c>.</param>
    public static async Task<double[][]> RunAsync(string script, params string[] arguments)
    {
        using var python = Process.Start(
            new ProcessStartInfo("/usr/bin/env", [Program, "-c", script + Releases, .. arguments])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        var remarks = python.StandardError.ReadToEndAsync();
        string answer = await python.StandardOutput.ReadToEndAsync(),
            lastRemark = (await remarks).TrimEnd().Split('\n')[^1];
        await python.WaitForExitAsync();
        if (python.ExitCode != 0)
        {
            await Console.Error.WriteLineAsync($"  a peer is left out: {Advice(lastRemark, Program)}");
            return [];
        }

        if (Interlocked.Exchange(ref _lastReleases, lastRemark) != lastRemark)
            await Console.Error.WriteLineAsync($"  beside {lastRemark}");
        return
        [
            .. answer
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(' ').Select(n => double.Parse(n, CultureInfo.InvariantCulture)).ToArray()),
        ];
    }

    /// <summary>The Debian package to install for a missing module; otherwise Python's last error line.</summary>
    internal static string Advice(string complaint, string program)
    {
        if (!complaint.StartsWith(Lacking, StringComparison.Ordinal))
            return complaint;
        string module = complaint[Lacking.Length..].Split('.', '\'')[0];
        return program == Debians
            ? $"install Debian's package python3-{module}"
            : $"install {module} for {program}, which {Variable} names";
    }
}
