using System.Collections.Concurrent;
using System.Diagnostics;
using DemoFl.Functions;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;
using DemoFl.Storage;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// A job's functions on the analyst's machine, with sample rows in place of a site's. They give each call its layout, and show a mistake
/// before anything is sent or charged. One call at a time.
/// </summary>
internal sealed class SampleFunctions : IAsyncDisposable
{
    private const int OutputLines = 20;

    /// <summary>The time for a function with a stated result on the sample. It may be too slow for this machine.</summary>
    private static readonly TimeSpan OptionalRun = TimeSpan.FromSeconds(10);

    /// <summary>The functions with a stated result that have given none on the sample. They are not tried again.</summary>
    private readonly HashSet<string> _unchecked = [];

    /// <summary>The code's last lines in the current call. They are shown only with a failure, because the rows are not real.</summary>
    private readonly ConcurrentQueue<string> _output = new();
    private ISampleSite? _functions;
    private SampleChecks? _checks;
    private ArgumentCheck? _arguments;
    private int _runs;
    private string? _folder;
    private bool _hasRows;
    private string[] _withheld = [];
    private TimeSpan _deadline;
    private TableValue? _table;

    /// <summary>The marked functions; null if this machine cannot run them.</summary>
    public IReadOnlyList<MarkedFunction>? Marks { get; private set; }

    /// <summary>The reason for which there are no <see cref="Marks"/>, without a full stop.</summary>
    public string Obstacle { get; private set; } = "neither the job's code nor its functions were given";

    /// <summary>The text of the job's schema; null if it has none, or this machine has no functions.</summary>
    public string? Schema { get; private set; }

    /// <summary>The versions with which the functions run on this machine.</summary>
    public SiteVersions Versions => _functions?.Versions ?? SiteVersions.None;

    /// <summary>The sample in words.</summary>
    public string Name => _folder is null ? "the sample" : "rows drawn from the schema";

    /// <summary>Loads the functions. A missing interpreter or package only leaves an <see cref="Obstacle"/>.</summary>
    /// <param name="values">The job. If there are functions, its schema is a file of this machine.</param>
    /// <param name="code">The analyst's own copy of the code, or null.</param>
    /// <param name="options">The sample, the interpreters, and any C# functions.</param>
    /// <param name="cancellation">Ends the start.</param>
    /// <exception cref="CliException">The code fails as it is loaded, or an option has no use.</exception>
    public static async Task<SampleFunctions> StartAsync(
        JobValues values,
        CodeArchive? code,
        DriverOptions options,
        CancellationToken cancellation
    )
    {
        var sample = new SampleFunctions();
        if (code is not null && options.Functions is not null)
        {
            throw OwnFunctions.BesideCode();
        }

        if (code is null && options.Functions is null)
        {
            return options.Sample is null ? sample : throw new CliException("--sample needs functions to run on it. Set code in the job.");
        }

        try
        {
            var request = FunctionKeys.RequestOf(values);
            await sample.LoadAsync(request, code, options, cancellation);
            if (ArgumentRules.Of(sample.Marks ?? [], values.IsInProject()) is { } rules)
            {
                // Only the sites know their tables' own names, and each checks them.
                var table = request.Schema is null ? null : new TableHandover(request);
                bool isForR = code?.Entry == CodeArchive.RFunctions;
                sample._arguments = new ArgumentCheck(rules, table, isForR, ownersColumns: () => table!.FieldNames);
            }

            return sample;
        }
        catch
        {
            await sample.DisposeAsync();
            throw;
        }
    }

    /// <summary>The call with the arguments that each node would pass to the function.</summary>
    /// <exception cref="SampleFailedException">A node would refuse them.</exception>
    public DriverRequest Checked(DriverRequest request)
    {
        try
        {
            return _arguments is null ? request : request.CheckedBy(_arguments);
        }
        catch (CallFaultException e)
        {
            throw new SampleFailedException(e.Fault, $"{e.Detail} Nothing was sent or charged.");
        }
    }

    /// <summary>Whether a call of this function was refused for a mistake.</summary>
    public bool HasRefused(string function) => _checks?.HasRefused(function) == true;

    /// <summary>Runs a function on the sample, checks it for mistakes, and returns the layout of its result.</summary>
    /// <exception cref="SampleFailedException">The function fails, or has a mistake.</exception>
    /// <exception cref="InvalidDataException">It cannot run here, or no site function can have its result.</exception>
    public async Task<ResultLayout> LayoutAsync(DriverRequest request, bool isReleased, int maxRows, CancellationToken cancel)
    {
        const string StateIt = "state an example of the result as `returns`";
        if (_functions is null)
        {
            throw new InvalidDataException($"{request.Function} cannot run on this machine: {Obstacle}. Fix that, or {StateIt}.");
        }

        if (!_hasRows)
        {
            throw new InvalidDataException(
                $"The job has no schema to draw rows from, so the shape of {request.Function}'s result is unknown. Give a file, folder "
                    + $"or service:FILE like a site's as `sample`, or {StateIt}."
            );
        }

        var run = new SampleRun(request.Function, isReleased, ArgumentsOf(request));
        var result = await RunAsync(run, _deadline, cancel);
        var mark = Marks!.First(known => known.Name == request.Function);
        if (mark.IsKept)
        {
            SampleChecks.RequirePossibleComparisons(run.Function, result);
            return await KeptLayoutAsync(run, result.Value, cancel);
        }

        var layout = ResultLayout.Of(result.Value, maxRows);
        var facts = new CallFacts(mark, FollowsOthers: _runs > 1, HasSiteArguments: request.SiteArguments is not null);
        await _checks!.RunAsync(run with { Labels = (layout as SummedLayout)?.Labels }, result, facts, cancel);
        return layout;
    }

    /// <summary>Checks the sums of a call that states its result's layout, if its function gives a result on the sample.</summary>
    /// <exception cref="SampleFailedException">The function has a mistake.</exception>
    public async Task CheckStatedAsync(DriverRequest request, CancellationToken cancel)
    {
        var run = new SampleRun(request.Function, IsReleased: false, request.Arguments);
        var mark = Marks?.First(known => known.Name == run.Function);
        bool isCheckable = _table is not null && !_unchecked.Contains(run.Function);
        if (!isCheckable || mark is null || !SampleChecks.HasSums(mark) || !_checks!.IsDue(run))
        {
            return;
        }

        bool isOptional = !HasRefused(run.Function);
        SampleResult result;
        ResultLayout layout;
        try
        {
            result = await RunAsync(run, isOptional ? OptionalRun : _deadline, cancel);
            layout = ResultLayout.Of(result.Value, maxRows: 0);
        }
        catch (Exception e) when (isOptional && e is SampleFailedException or InvalidDataException)
        {
            _unchecked.Add(run.Function);
            string text = $"{run.Function} is not checked for mistakes: it gives no result on {Name} within {OptionalRun.Seconds} s.";
            DiagnosticSink.Report(FunctionCodes.ChecksIncomplete.Of(run.Function, text));
            return;
        }

        var facts = new CallFacts(mark, FollowsOthers: _runs > 1, HasSiteArguments: false);
        await _checks.RunAsync(run with { Labels = (layout as SummedLayout)?.Labels }, result, facts, cancel);
    }

    public async ValueTask DisposeAsync()
    {
        if (_functions is IAsyncDisposable process)
        {
            await process.DisposeAsync();
        }

        if (_folder is not null)
        {
            CodeFolders.Remove(_folder);
        }
    }

    /// <summary>The first site by name stands for all, whose columns must be the same.</summary>
    private static MapValue ArgumentsOf(DriverRequest request)
    {
        var first = request.SiteArguments?.Items.OrderBy(site => site.Key, StringComparer.Ordinal).FirstOrDefault().Value as MapValue;
        var arguments = new MapValue();
        foreach (var (name, value) in request.Arguments.Items.Concat(first?.Items ?? []))
        {
            arguments.Items[name] = value;
        }

        return arguments;
    }

    /// <summary>Findings about drawn rows, such as a number that repeats like an identifier, say nothing about any table.</summary>
    private static HandedTable Draw(FunctionsRequest request, string path)
    {
        var sink = DiagnosticSink.Current;
        DiagnosticSink.Current = null;
        try
        {
            return TableHandover.ReadSample(DrawnRows.Write(request, path), path);
        }
        finally
        {
            DiagnosticSink.Current = sink;
        }
    }

    private async Task<SampleResult> RunAsync(SampleRun run, TimeSpan limit, CancellationToken cancel)
    {
        _output.Clear();
        _runs++;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(limit);
        try
        {
            return await _functions!.RunAsync(run, deadline.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw Failure(run.Function, CallFault.Timeout, CallFault.Timeout.Text);
        }
        catch (CallFaultException e)
        {
            throw Failure(run.Function, e.Fault, e.Detail);
        }
    }

    private async Task<KeptLayout> KeptLayoutAsync(SampleRun run, CallValue? result, CancellationToken cancel)
    {
        var layout = new KeptLayout(result);
        try
        {
            var columns = layout.ColumnsOf(result, _table!.Rows);
            await new RowOrderCheck(_functions!, run, _table, layout, _deadline).RunAsync(columns, cancel);
            return layout;
        }
        catch (CallFaultException e)
        {
            throw Failure(run.Function, e.Fault, e.Detail);
        }
    }

    /// <summary>Null if the job has no schema.</summary>
    private HandedTable? ReadTable(FunctionsRequest request, string? path)
    {
        if (request.Schema is null)
        {
            return null;
        }

        if (path is not null)
        {
            return TableHandover.ReadSample(request, path);
        }

        _folder = Directory.CreateTempSubdirectory("demofl.").FullName;
        return Draw(request, Path.Combine(_folder, "sample.csv"));
    }

    private async Task LoadAsync(FunctionsRequest request, CodeArchive? code, DriverOptions options, CancellationToken cancellation)
    {
        _deadline = request.CallDeadline;
        _withheld = request.Schema is null ? [] : new TableHandover(request).WithheldNames;
        var table = ReadTable(request, options.Sample);
        _table = table?.Value;
        Schema = request.Schema;
        string? path = table is null ? options.Sample : null;
        var splits = table is null ? [] : SampleSplit.Of(table, request);
        if (options.Functions is { } own)
        {
            if (path is not null)
            {
                throw new CliException("--sample is a table for C# functions, and the job has no schema to read it by. Set schema.");
            }

            _functions = new OwnSampleSite(own, table?.Value);
            _checks = new SampleChecks(_functions, splits) { HasFreshTrials = false };
            _hasRows = true;
            Marks = own.Marks;
            return;
        }

        _hasRows = table is not null || path is not null;
        try
        {
            var loading = Stopwatch.StartNew();
            var site = await SampleSite.StartAsync(code!, options.Code, table?.Value, path, Note, cancellation);
            _functions = site;
            _checks = new SampleChecks(site, splits) { HasFreshTrials = true, LoadTime = loading.Elapsed };
            Marks = site.Functions;
        }
        catch (CodeException e) when (options.Sample is null)
        {
            Obstacle = e.Message;
        }
        catch (CallFaultException e)
        {
            string traceback = $"\n{Quote(e.Detail)}";
            throw new CliException($"The job's code fails as it is loaded, so nothing was sent. Correct it.{traceback}");
        }
    }

    private void Note(string line)
    {
        _output.Enqueue(line);
        if (_output.Count > OutputLines)
        {
            _output.TryDequeue(out _);
        }
    }

    private string Quote(string detail)
    {
        var lines = _output.Concat(detail.TrimEnd().Split('\n'));
        var printable = lines.Select(line => TextTable.Printable(line.TrimEnd('\r')));
        return string.Join('\n', printable);
    }

    private SampleFailedException Failure(string function, CallFault fault, string detail)
    {
        string advice = fault == CallFault.ServiceUnreachable ? "Check the sample's service." : "Correct the function or its arguments.";
        if (fault == CallFault.Exception && _folder is not null)
        {
            advice += " If it only needs more realistic rows, give your own as `sample`, or state an example of the result as `returns`.";
        }

        if (fault == CallFault.Exception && _withheld is not [])
        {
            string names = TextTable.Printable(string.Join(", ", _withheld));
            advice += $" Keys and free text are not in the table: {names}. To use one, give it categories or name it in text-columns.";
        }

        return new SampleFailedException(fault, $"{function} failed on {Name}, so nothing was sent or charged.\n{Quote(detail)}\n{advice}");
    }
}

/// <summary>A function has failed on the analyst's own rows, or shown a mistake there. The message has the details.</summary>
internal sealed class SampleFailedException(CallFault fault, string message) : Exception(message)
{
    public CallFault Fault => fault;
}
