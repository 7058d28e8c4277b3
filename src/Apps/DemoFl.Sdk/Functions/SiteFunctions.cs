using System.Globalization;
using DemoFl.Hosting.Drivers;
using DemoFl.Rounds.Functions;
using DemoFl.Sites;

namespace DemoFl.Sdk;

/// <summary>
/// The functions that a driver can call at a C# party. Each takes the call's arguments, and before them the party's table if it has one.
/// Immutable: each method returns a new collection. Parties that share a collection call its functions at the same time, on threads that
/// may block. A result must not depend on earlier calls.
/// </summary>
public sealed class SiteFunctions
{
    private readonly Function[] _functions;

    /// <summary>A collection without functions.</summary>
    public SiteFunctions()
        : this([]) { }

    private SiteFunctions(Function[] functions) => _functions = functions;

    /// <summary>Adds a function of the party's table whose arrays are summed over the sites. Only the totals are revealed.</summary>
    /// <exception cref="ArgumentException">The name is invalid, or taken.</exception>
    public SiteFunctions Summed(string name, Func<SiteTable, NamedValues, NamedValues> function) =>
        With(new MarkedFunction(name, IsReleased: false, MaxRows: 0), OfTable(function));

    /// <summary>Adds a summed function that has its own data.</summary>
    /// <exception cref="ArgumentException">The name is invalid, or taken.</exception>
    public SiteFunctions Summed(string name, Func<NamedValues, NamedValues> function) =>
        With(new MarkedFunction(name, IsReleased: false, MaxRows: 0), OfOwnData(function));

    /// <summary>
    /// Adds a function of the party's table whose result is revealed for each site. It returns the columns of a table with at most
    /// <paramref name="maxRows"/> rows: vectors of numbers or short texts, or single values for one row.
    /// </summary>
    /// <exception cref="ArgumentException">The name is invalid, or taken.</exception>
    public SiteFunctions Released(string name, int maxRows, Func<SiteTable, NamedValues, NamedValues> function) =>
        With(new MarkedFunction(name, IsReleased: true, maxRows), OfTable(function));

    /// <summary>Adds a released function that has its own data.</summary>
    /// <exception cref="ArgumentException">The name is invalid, or taken.</exception>
    public SiteFunctions Released(string name, int maxRows, Func<NamedValues, NamedValues> function) =>
        With(new MarkedFunction(name, IsReleased: true, maxRows), OfOwnData(function));

    /// <summary>
    /// Declares entries of a summed function's result to be one term for each site, as in a model that is stratified by site. The other
    /// entries are checked to be sums over persons.
    /// </summary>
    /// <param name="name">The function's name.</param>
    /// <param name="entries">The names of the entries; none for all.</param>
    /// <exception cref="ArgumentException">No summed function has this name.</exception>
    public SiteFunctions BySite(string name, params string[] entries)
    {
        ArgumentNullException.ThrowIfNull(entries);
        var function = Array.Find(_functions, known => known.Mark.Name == name && !known.Mark.IsReleased)
            ?? throw new ArgumentException($"There is no summed function '{name}'. Add it with Summed first.", nameof(name));
        string[] added = entries is [] ? [MarkedFunction.AllEntries] : entries;
        var mark = function.Mark with { BySite = [.. function.Mark.BySite, .. added] };
        var declared = function with { Mark = mark };
        return new SiteFunctions(Array.ConvertAll(_functions, known => known == function ? declared : known));
    }

    /// <summary>
    /// Declares the values that a parameter takes, which every node then enforces. Once one is declared, all functions of the collection
    /// take only declared parameters. The driver and the parties need the same declarations, in the same order.
    /// </summary>
    /// <param name="name">The function's name.</param>
    /// <param name="parameter">The argument's name in a call.</param>
    /// <param name="rule">Its values.</param>
    /// <exception cref="ArgumentException">The function is unknown, the parameter is taken, or the rule is invalid.</exception>
    public SiteFunctions Declare(string name, string parameter, ArgumentRule rule)
    {
        ArgumentNullException.ThrowIfNull(parameter);
        ArgumentNullException.ThrowIfNull(rule);
        var function = Array.Find(_functions, known => known.Mark.Name == name)
            ?? throw new ArgumentException($"There is no function '{name}'. Add it with Summed or Released first.", nameof(name));
        var mark = function.Mark with { Parameters = [.. function.Mark.Parameters, rule.For(parameter)], HasDeclarations = true };
        if (ArgumentRules.Of([mark])!.Objection() is { } objection)
        {
            throw new ArgumentException($"The declaration is invalid: {objection}.", nameof(rule));
        }

        var declared = function with { Mark = mark };
        return new SiteFunctions(Array.ConvertAll(_functions, known => known == function ? declared : known));
    }

    /// <summary>
    /// A site's own generator of random numbers, for use in a site function. Its draws follow from the seed and the site's name, so sites
    /// draw independently, and the same seed gives the same draws again. The analyst can compute them too, so they give no privacy.
    /// </summary>
    /// <param name="seed">Usually an argument of the call.</param>
    public static Random CreateRandom(long seed) => (SiteRandom.Current ?? new SiteRandom("")).Create(seed);

    /// <summary>A party that serves these functions, in <see cref="Federation.JoinAsync"/> or in a rehearsal.</summary>
    /// <param name="name">The node's name.</param>
    /// <param name="table">Its CSV, Excel, Parquet or SQL table, which also serves studies; null for functions with their own data.</param>
    public Party ToParty(string name, string? table = null) =>
        new FunctionParty(name, table is null ? DataSettings.OwnFunctions : Party.FromTable(name, table).Data, this);

    /// <summary>The functions as hosts take them. They run in the culture of the program that has made the call.</summary>
    internal OwnFunctions ToOwn(CultureInfo culture) =>
        new([.. _functions.Select(function => function.Mark)], table => new Bound(_functions, table, culture));

    /// <summary>The same for the analyst's sample, where only a released table's columns count, and not its length.</summary>
    internal OwnFunctions ToSample(CultureInfo culture) =>
        ToOwn(culture) with
        {
            For = table => new Bound(_functions, table, culture) { LimitsRows = false },
        };

    private static Func<TableValue?, NamedValues, NamedValues> OfTable(Func<SiteTable, NamedValues, NamedValues> function)
    {
        ArgumentNullException.ThrowIfNull(function);
        const string NoTable = "The function takes a table. Give the job a schema, and the party a table.";
        return (table, arguments) => function(new SiteTable(table ?? throw new InvalidOperationException(NoTable)), arguments);
    }

    private static Func<TableValue?, NamedValues, NamedValues> OfOwnData(Func<NamedValues, NamedValues> function)
    {
        ArgumentNullException.ThrowIfNull(function);
        return (_, arguments) => function(arguments);
    }

    private SiteFunctions With(MarkedFunction mark, Func<TableValue?, NamedValues, NamedValues> body)
    {
        ArgumentNullException.ThrowIfNull(mark.Name, "name");
        if (!FunctionCall.IsName(mark.Name) || Array.Exists(_functions, other => other.Mark.Name == mark.Name))
        {
            throw new ArgumentException($"'{mark.Name}' is taken, or is no name of up to 64 ASCII letters, digits, dots and underscores.");
        }

        if (mark.IsReleased)
        {
            ArgumentOutOfRangeException.ThrowIfNegativeOrZero(mark.MaxRows, "maxRows");
        }

        return new SiteFunctions([.. _functions, new Function(mark, body)]);
    }

    private sealed record Function(MarkedFunction Mark, Func<TableValue?, NamedValues, NamedValues> Body);

    private sealed class Bound(Function[] functions, TableValue? table, CultureInfo culture) : ISiteFunctions
    {
        /// <summary>A thread cannot be ended, so the next call waits for one that was abandoned.</summary>
        private Task _running = Task.CompletedTask;

        public bool LimitsRows { get; init; } = true;

        public async Task<CallValue?> CallAsync(
            string function,
            bool isReleased,
            MapValue arguments,
            MapValue? labels,
            CancellationToken cancellation
        )
        {
            var found = Array.Find(functions, known => known.Mark.Name == function && known.Mark.IsReleased == isReleased)
                ?? throw new CallFaultException(CallFault.UnknownFunction, $"there is no function {function} of this kind");
            await _running.WaitAsync(cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
            var running = Task.Factory.StartNew(
                () => Run(found, arguments),
                cancellation,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
            _running = running;
            return await running.WaitAsync(cancellation);
        }

        private static TableValue Released(NamedValues columns, int maxRows)
        {
            try
            {
                return SiteTable.Of(columns) is var released && released.Rows <= maxRows
                    ? released
                    : throw new CallFaultException(CallFault.TooManyRows, $"the table has {released.Rows} rows, and maxRows is {maxRows}");
            }
            catch (InvalidDataException e)
            {
                throw new CallFaultException(CallFault.BadResult, e.Message);
            }
        }

        private CallValue Run(Function function, MapValue arguments)
        {
            CultureInfo.CurrentCulture = culture;
            NamedValues? result;
            try
            {
                result = function.Body(table, new NamedValues(arguments));
            }
            catch (Exception e)
            {
                throw new CallFaultException(CallFault.Exception, e.ToString());
            }

            if (result is null)
            {
                throw new CallFaultException(CallFault.BadResult, "the function has returned null");
            }

            return function.Mark.IsReleased ? Released(result, LimitsRows ? function.Mark.MaxRows : int.MaxValue) : result.Snapshot();
        }
    }
}

/// <summary>A party that serves site functions.</summary>
internal sealed class FunctionParty(string name, string data, SiteFunctions functions) : Party(name, data)
{
    public SiteFunctions Functions => functions;
}
