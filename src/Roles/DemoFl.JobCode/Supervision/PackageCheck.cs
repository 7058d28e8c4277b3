using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>
/// Finds a missing interpreter or package before the owner is asked about a job. Only installed metadata is read, by a process that has
/// neither the code nor the data. One check at a time.
/// </summary>
/// <param name="settings">The job's runtime.</param>
/// <param name="code">The job's code, which nobody has approved yet.</param>
/// <param name="hasTable">Whether the code gets a table, which in Python is one of pandas.</param>
internal sealed class PackageCheck(CodeSettings settings, CodeArchive code, bool hasTable)
{
    private const string Unchecked = "it cannot check the job's packages";

    /// <summary>The node looks at no other job meanwhile.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private bool _hasPassed;

    /// <summary>The outcome of the last check, until it has been reported. The next look at the job then checks again.</summary>
    private CodeException? _failure;

    /// <summary>
    /// The Python packages to look for when the code starts. In pods, they are those of this check, whose answer is remembered. A start
    /// then waits for no pod but the code's own.
    /// </summary>
    public static IReadOnlyList<string> PackagesAtStart(CodeSettings settings, CodeArchive code, bool hasTable) =>
        settings.Kubernetes is null ? code.Requirements : PythonPackages(code, hasTable);

    /// <summary>Returns if the runtime has all packages.</summary>
    /// <exception cref="UnreadTableException">The check must run first.</exception>
    /// <exception cref="NodeRefusedException">It has failed.</exception>
    public void Require(string node, JobOffer offer)
    {
        if (_failure is { } failure)
        {
            _failure = null;
            throw new Holdup(failure.Told) { MayPass = true }.ToException(node, failure.Message);
        }

        if (!_hasPassed)
        {
            throw new UnreadTableException(null, offer.Terms) { Work = stop => RunAsync(stop).GetAwaiter().GetResult() };
        }
    }

    private static string[] PythonPackages(CodeArchive code, bool hasTable) =>
        hasTable ? [.. code.Requirements.Union(["pandas"])] : [.. code.Requirements];

    private async Task RunAsync(CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(Patience);
        try
        {
            RequireFolders();
            await CheckAsync(limit.Token);
            await ServiceForwarder.RequireProgramAsync(settings, limit.Token);
            _hasPassed = true;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            _failure = new CodeException(Unchecked, $"the interpreter has not listed its packages in {Patience.TotalMinutes} minutes");
        }
        catch (Exception e) when (e is CodeException || Refusals.IsExpected(e))
        {
            _failure = e as CodeException ?? new CodeException(Unchecked, Refusals.Line(e).TrimEnd('.'));
        }
    }

    /// <summary>Under Slurm, only the compute nodes need the folders that the code is shown.</summary>
    private void RequireFolders()
    {
        settings.Slurm?.RequireFolder();
        if (settings.Slurm is null && settings.Folders.FirstOrDefault(folder => !Path.Exists(folder)) is { } absent)
        {
            string setting = settings.Setting("folders", "--sandbox-folder");
            throw new CodeException(Sandbox.Told, $"there is no folder {absent}; correct {setting}");
        }
    }

    private async Task CheckAsync(CancellationToken cancellation)
    {
        string[] used = settings.Kubernetes is not null && code.HasFunctions ? UsedPackages.In(code, hasTable) : [];
        if (code.Entry == CodeArchive.RFunctions)
        {
            await RInstallation.RequireAsync(settings, code.Requirements, used, cancellation);
            return;
        }

        string[] packages = PythonPackages(code, hasTable);
        await (
            code.HasFunctions
                ? PythonInstallation.ForFunctionsAsync(settings, packages, used, cancellation)
                : PythonInstallation.RequireAsync(settings, packages, cancellation)
        );
    }
}
