using DemoFl.Functions;
using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode;

/// <summary>
/// A C# party's functions, with the faults of a process. A thread cannot be ended, so a function that ignores its cancellation is left to
/// itself, and the next call gets a new instance.
/// </summary>
internal sealed class InProcessFunctions(string site, Func<ISiteFunctions> create) : ISiteFunctions
{
    public static readonly SiteVersions Versions = SiteVersions.Parse($"dotnet {Environment.Version}");

    private Lazy<ISiteFunctions> _functions = new(create);

    public async Task<CallValue?> CallAsync(
        string function,
        bool isReleased,
        MapValue arguments,
        MapValue? labels,
        CancellationToken cancellation
    )
    {
        var functions = _functions;
        SiteRandom.Current = new SiteRandom(site);
        var call = Task.Run(() => functions.Value.CallAsync(function, isReleased, arguments, labels, cancellation), cancellation);
        try
        {
            return await call.WaitAsync(cancellation);
        }
        catch (Exception e) when (e is not CallFaultException && !cancellation.IsCancellationRequested)
        {
            throw new CallFaultException(CallFault.Exception, $"{e.StackTrace}\n{e.GetType().Name}: {e.Message}");
        }
        catch (Exception e) when (e is not CallFaultException)
        {
            throw new OperationCanceledException(cancellation);
        }
        finally
        {
            if (!call.IsCompleted || !functions.IsValueCreated)
            {
                _functions = new(create);
            }
        }
    }
}
