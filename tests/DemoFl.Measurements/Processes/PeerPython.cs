using System.Diagnostics;
using System.Globalization;

namespace DemoFl.Measurements.Processes;

/// <summary>The Python in which peers run: numpy, pandas, XGBoost, PyTorch. It is Debian's, unless <see cref="Variable"/> names another; newer releases are faster.</summary>
internal static class PeerPython
{
    public const string Variable = "DEMOFL_PYTHON";

    private const string Debians = "/usr/bin/python3";
    private const string Lacking = "ModuleNotFoundError: No module named '";

    /// <summary>Behind every script: the releases of the peers that it has loaded, as the last line of the standard error.</summary>
    private const string Releases = """

        import sys
        print(*(f'{name} {sys.modules[name].__version__}' for name in ('torch', 'xgboost', 'pandas', 'numpy', 'gmpy2') if name in sys.modules), sep=', ', file=sys.stderr)
        """;

    private static string? _lastReleases;

    /// <summary>The numbers of each line that a script prints; none where a package is missing, and the user is told which.</summary>
    /// <param name="script">The program.</param>
    /// <param name="arguments">What it finds in <c>sys.argv</c>, from 1 on.</param>
    public static async Task<double[][]> RunAsync(string script, params string[] arguments)
    {
        string program = Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } named ? named : Debians;
        using var python = Process.Start(new ProcessStartInfo("/usr/bin/env", [program, "-c", script + Releases, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var remarks = python.StandardError.ReadToEndAsync();
        string answer = await python.StandardOutput.ReadToEndAsync(), lastRemark = (await remarks).TrimEnd().Split('\n')[^1];
        await python.WaitForExitAsync();
        if (python.ExitCode != 0)
        {
            await Console.Error.WriteLineAsync($"  a peer is left out: {Advice(lastRemark, program)}");
            return [];
        }

        if (Interlocked.Exchange(ref _lastReleases, lastRemark) != lastRemark) await Console.Error.WriteLineAsync($"  beside {lastRemark}");
        return [.. answer.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ').Select(n => double.Parse(n, CultureInfo.InvariantCulture)).ToArray())];
    }

    /// <summary>What to install, for Debian's packages are named after their modules; else what Python said last.</summary>
    internal static string Advice(string complaint, string program)
    {
        if (!complaint.StartsWith(Lacking, StringComparison.Ordinal)) return complaint;
        string module = complaint[Lacking.Length..].Split('.', '\'')[0];
        return program == Debians ? $"install Debian's package python3-{module}" : $"install {module} for {program}, which {Variable} names";
    }
}
