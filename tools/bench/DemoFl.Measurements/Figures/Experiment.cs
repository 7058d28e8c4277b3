namespace DemoFl.Measurements.Figures;

/// <summary>
/// One experiment of the papers: runs what is missing, keeps what it measured in a file beside the figures, and draws from that file alone.
/// </summary>
internal interface IExperiment
{
    /// <summary>The value for <c>--only</c>; also the name of its file and figures.</summary>
    string Name { get; }

    /// <summary>One line for <c>--list</c>.</summary>
    string Summary { get; }

    /// <summary>Collects results of earlier runs, including interrupted ones, into the experiment's file.</summary>
    void Gather();

    /// <summary>Outstanding measurements, one line each; empty when complete.</summary>
    IReadOnlyList<string> Missing();

    /// <summary>Measures what is missing. Cancelled, it leaves what is finished and can be started again.</summary>
    Task RunAsync(CancellationToken cancellation);

    /// <summary>The figures of what has been measured, by file name without extension; none when nothing has.</summary>
    IEnumerable<(string Name, string Svg)> Draw();

    /// <summary>The results as Markdown; empty if there are none.</summary>
    string Numbers();
}

/// <summary>Base class of experiments.</summary>
/// <typeparam name="T">The type of the stored results.</typeparam>
internal abstract class Experiment<T>(Workshop workshop, string name, string summary) : IExperiment
    where T : class
{
    public string Name => name;

    public string Summary => summary;

    protected Workshop Workshop => workshop;

    /// <summary>The results so far, or null.</summary>
    protected T? Measured => workshop.Load<T>(name);

    public virtual void Gather() { }

    public virtual IReadOnlyList<string> Missing() => Measured is null ? ["everything"] : [];

    public abstract Task RunAsync(CancellationToken cancellation);

    public IEnumerable<(string Name, string Svg)> Draw() => Measured is { } measured ? Draw(measured) : [];

    public string Numbers() => Measured is { } measured ? Numbers(measured) : "";

    protected virtual IEnumerable<(string Name, string Svg)> Draw(T measured) => [];

    protected abstract string Numbers(T measured);

    protected void Keep(T measured) => workshop.Save(name, measured);

    protected void Tell(string line) => workshop.Tell($"{name}: {line}");
}
