using DemoFl.Hosting.Drivers;
using DemoFl.JobCode;

namespace DemoFl.Sdk;

/// <summary>The options with which <see cref="Sites"/> are opened.</summary>
public sealed class SitesOptions
{
    /// <summary>
    /// For a job without code: your own copy of the parties' functions. Each runs on the sample first, to show the shape of its result. In
    /// a rehearsal the default is the first party's functions.
    /// </summary>
    public SiteFunctions? Functions { get; set; }

    /// <summary>The path of data like a site's, which stays on this machine; null for rows drawn from the schema.</summary>
    public string? Sample { get; set; }

    /// <summary>
    /// The number of a job to resume; null opens a new one. Calls that repeat its earlier ones in order get the stored results.
    /// </summary>
    public int? Resume { get; set; }

    /// <summary>The job's name; null for that of its file.</summary>
    public string? Name { get; set; }

    /// <summary>For a rehearsal: a folder that keeps it, so that it can be resumed; null keeps nothing.</summary>
    public string? Folder { get; set; }

    /// <summary>The Python that runs the job's <c>sites.py</c> on this machine; null for <c>python3</c>.</summary>
    public string? Python { get; set; }

    /// <summary>The program that runs the job's <c>sites.R</c> on this machine; null for <c>Rscript</c>.</summary>
    public string? Rscript { get; set; }

    /// <summary>These options' names, besides those of the client.</summary>
    internal static Storage.OptionNames Names =>
        new(FederationClientOptions.Names)
        {
            ["--sample"] = NameOf(nameof(Sample)),
            ["--name"] = NameOf(nameof(Name)),
            ["--folder"] = NameOf(nameof(Folder)),
            ["--code-python"] = NameOf(nameof(Python)),
            ["--code-rscript"] = NameOf(nameof(Rscript)),
            ["--party"] = "Party",
        };

    internal SitesOptions Copy()
    {
        var copy = (SitesOptions)MemberwiseClone();
        copy.Sample = OptionValues.FullPath(Sample);
        copy.Folder = OptionValues.FullPath(Folder);
        return copy;
    }

    internal DriverOptions ToDriver(JobOptions job, LibraryCall call)
    {
        if (job.Start is not null)
        {
            throw new CliException("JobOptions.Start is set, but a job of site functions has no model. Leave it out.");
        }

        return new DriverOptions(job.File, job.Overrides(startFile: ""))
        {
            Number = Resume is { } number ? (uint)OptionValues.InRange(NameOf(nameof(Resume)), number, 1, int.MaxValue) : null,
            Name = Name,
            Sample = Sample,
            Code = new CodeSettings { Python = Python, Rscript = Rscript },
            Functions = Functions?.ToSample(call.Culture),
            Progress = (reason, time) => call.Report(new($"{reason} ({time.TotalSeconds:0} s)")),
        };
    }

    private static string NameOf(string option) => $"{nameof(SitesOptions)}.{option}";
}
