using System.Globalization;
using DemoFl.Analytics;
using DemoFl.JobCode;
using DemoFl.Node.Standby;
using DemoFl.Rounds;
using Microsoft.Extensions.Logging;

namespace DemoFl.Sites;

/// <summary>One party's jobs with code. It admits them to the party's <see cref="CodeSupervisor"/>, and removes their files. Thread-safe.</summary>
internal sealed class PartyCode(SiteSettings host, JobConsent consent, DatasetCatalog datasets, int party, ILoggerFactory logging)
    : IAsyncDisposable
{
    private readonly CodeSupervisor _supervisor = new(TimeProvider.System);
    private readonly TrainingAdmission _training = new(host, consent, logging);
    private readonly FunctionsAdmission _functions = new(host, consent, datasets, party);

    private IEnumerable<CodeRun> OpenRuns => _supervisor.OpenJobs.OfType<CodeRun>();

    /// <summary>The announced job's code, of which this call reads and starts nothing; null if it has none.</summary>
    /// <param name="offer">Any announcement.</param>
    /// <param name="sitePlace">See <see cref="JobData.SitePlace"/>.</param>
    /// <exception cref="Node.NodeRefusedException">The job does not fit the dataset, its code is invalid, or the policy rules it out.</exception>
    public ISupervisedJob? Open(JobOffer offer, Func<OwnerTableSource?> sitePlace)
    {
        var job = _supervisor.Open(offer, () => Admit(offer, sitePlace));
        if (job is FunctionsJob functions)
        {
            functions.Offer = offer;
        }
        else if (job is CodeRun run)
        {
            run.Terms.Folder.PruneOthers(OpenRuns.Select(open => open.Terms.Folder));
        }

        return job;
    }

    /// <summary>Ends the processes of the jobs that have ended, given by run id and job number, and deletes their summed results.</summary>
    public void Close(Func<string, uint, bool> hasEnded)
    {
        _supervisor.Close(hasEnded);
        string results = FunctionsOffer.ResultsOf(host.Owner.State, host.NameOf(party));
        try
        {
            string[] folders = Directory.Exists(results) ? Directory.GetDirectories(results) : [];
            Array.ForEach(Array.FindAll(folders, IsOfEndedJob), CodeFolders.Remove);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // The server's next notice repeats this.
        }

        bool IsOfEndedJob(string folder) =>
            Path.GetFileName(folder).Split('-') is [var run, var job, _]
            && uint.TryParse(job, CultureInfo.InvariantCulture, out uint number)
            && hasEnded(run, number);
    }

    /// <summary>Applies <see cref="DeletedJobFolders"/> to each dataset. The folders that open jobs use are left alone.</summary>
    public void RemoveState(Func<uint, bool> isGone)
    {
        string[] inUse = [.. OpenRuns.SelectMany(run => run.FoldersInUse)];
        var now = (host.Clock ?? TimeProvider.System).GetUtcNow();
        foreach (string data in host.Data.CodePaths)
        {
            try
            {
                var folders = new CodeStore(host.Owner.State, data).JobFolders(host.Name).Except(inUse);
                DeletedJobFolders.Sweep(folders, isGone, now);
            }
            catch (Exception e) when (Refusals.IsExpected(e))
            {
                // A folder has just been pruned, or the disk is full. The next notice or hour repeats the sweep.
            }
        }
    }

    public ValueTask DisposeAsync() => _supervisor.DisposeAsync();

    private JobMaker? Admit(JobOffer offer, Func<OwnerTableSource?> sitePlace)
    {
        if (offer.Declaration.CallsFunctions())
        {
            return _functions.Admit(offer, sitePlace);
        }

        if (host.Data.Specs[offer.Dataset ?? DataSettings.Unnamed] == DataSettings.OwnFunctions)
        {
            throw CodeAdmission.Refusal(host.NameOf(party), "it has only site functions for this dataset");
        }

        return _training.Admit(offer, sitePlace);
    }
}
