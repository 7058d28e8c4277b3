using System.Text;
using DemoFl.Rounds.Functions;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>A small site function of our own, by which an owner finds out that a runtime works.</summary>
internal static class TrialFunction
{
    private const string InPython = "import demofl\n@demofl.summed\ndef trial(data):\n    return 6.0 * 7\n";
    private const string InR = "trial <- summed(function(data) 6 * 7)\n";

    /// <summary>Starts and calls it as a job would.</summary>
    /// <param name="settings">The runtime.</param>
    /// <param name="isR">Whether to try its R, and not its Python.</param>
    /// <param name="data">
    /// The path that the function gets but does not read; null for a service, or a table of one synthetic number.
    /// </param>
    /// <param name="cancellation">Interrupts the trial.</param>
    /// <exception cref="CodeException">It fails.</exception>
    public static async Task RunAsync(CodeSettings settings, bool isR, string? data, CancellationToken cancellation)
    {
        string text = isR ? InR : InPython;
        string entry = isR ? CodeArchive.RFunctions : CodeArchive.PythonFunctions;
        var code = new CodeArchive(Encoding.UTF8.GetBytes($"demofl code 1\n{text.Length} {entry}\n{text}\n"));
        var column = new ValueColumn("x", ColumnKind.Number) { Numbers = [1] };
        await using var process = new FunctionsProcess(code, settings)
        {
            Data = data,
            Table = data is null && settings.Service is null ? new TableValue(1, [column]) : null,
            Threads = 1,
        };
        try
        {
            await process.CallAsync("trial", isReleased: false, new MapValue(), labels: null, cancellation);
        }
        catch (CallFaultException failure)
        {
            string cause = failure.Detail.TrimEnd().Split('\n')[^1].TrimEnd('.');
            throw new CodeException("its runtime fails", $"{(isR ? settings.Rscript : settings.Python)} cannot run a function ({cause})");
        }
    }
}
