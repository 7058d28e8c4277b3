using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Node.Standby;
using DemoFl.Rounds.Functions;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>An announced job of site functions, with the code, the data and the files that it has at one party.</summary>
internal sealed class FunctionsOffer(JobOffer offer, FunctionsRequest request, string state, string site)
{
    private const string OpenFolder = "open";

    private volatile JobOffer _offer = offer;

    /// <summary>The newest announcement with these terms. An approval holds for one announcement.</summary>
    public JobOffer Offer
    {
        get => _offer;
        set => _offer = value;
    }

    public FunctionsRequest Request => request;

    /// <summary>The party's name.</summary>
    public string Site => site;

    /// <summary>Null if the party has functions of its own.</summary>
    public required CodeArchive? Code { get; init; }

    /// <summary>The full path of the dataset for which code is approved; null without code.</summary>
    public required string? DataPath { get; init; }

    public required CodeSettings Settings { get; init; }

    public required SiteData Data { get; init; }

    /// <summary>The larger of the job's and the node's minimum count of persons.</summary>
    public required int MinRows { get; init; }

    /// <inheritdoc cref="JobData.SitePlace"/>
    public required Func<OwnerTableSource?> SitePlace { get; init; }

    /// <summary>The cores for numerical libraries.</summary>
    public int Threads { get; init; } = 1;

    /// <summary>Whether the job enters the dataset's disclosure log.</summary>
    public bool KeepsBook { get; init; } = true;

    /// <summary>Makes the party's own functions from the table, for a job without code.</summary>
    public Func<TableValue?, ISiteFunctions>? OwnFunctions { get; init; }

    /// <summary>Receives the functions' output and faults if the node's user owns the job; otherwise null.</summary>
    public Action<string>? Rehearsal { get; init; }

    /// <summary>Null unless the job's project has files or kept columns.</summary>
    public CodeWorkspace? Workspace { get; init; }

    /// <summary>The names of the job's sites as the server states them; empty if it takes any.</summary>
    public string[] Sites => QueueKeys.SitesIn(SettingOf(QueueKeys.Sites));

    public CallLog Log => new(Path.Combine(CallLog.FolderOf(state, site), IdOf(Offer)));

    /// <summary>The folder of the summed results. Its name tells when it can be deleted.</summary>
    public string Results => Path.Combine(ResultsOf(state, site), $"{Offer.Run}-{Offer.Brief.Number}-{IdOf(Offer)}");

    /// <summary>The runs of the state folder's jobs that may have released tables.</summary>
    public IEnumerable<string> ReleasingRuns
    {
        get
        {
            var jobs = CallLog.AllIn(state).Select(log => log.ReadJob()!);
            var releasing = jobs.Where(job => job.Released is [_, ..]);
            return releasing.Select(job => job.Run);
        }
    }

    /// <summary>The job in one line, for the disclosure log.</summary>
    public string Text
    {
        get
        {
            string code = Code is null ? "" : $" of code {Code.Hash[..12]}";
            string cohort = request.Where is null ? "" : $" where {request.Where}";
            string released = request.Released is [] ? "" : $"; released: {string.Join(", ", request.Released)}";
            string limits = $"at most {request.MaxCalls:N0} calls and {request.MaxNumbers:N0} numbers";
            return $"{CodeEntries.Functions}{code}{cohort}: {limits}{released}";
        }
    }

    /// <summary>
    /// Names the job's counts. An announcement with another ID also has another digest, so a server cannot get new counts without a new
    /// approval.
    /// </summary>
    public static string IdOf(JobOffer job) => Ask.IdOf($"{job.Run}\n{job.Dataset}\n{job.Terms.CodeSha256}\n{job.Terms.Plan}");

    /// <summary>The parent of the open jobs' <see cref="Results"/>.</summary>
    public static string ResultsOf(string state, string site) => Path.Combine(CallLog.FolderOf(state, site), OpenFolder);

    /// <summary>The job on this cohort, for the disclosure log; null if the node keeps none.</summary>
    public CodeAnswers? AnswersOn(HandedTable? table) =>
        KeepsBook && table is not null && SitePlace() is { } place ? new CodeAnswers(place, Text, table.Sketch.Value, MinRows) : null;

    /// <summary>The folder of the code's workspace, or null. A rehearsal's lasts as long as its job.</summary>
    /// <inheritdoc cref="CodeWorkspace.OpenFiles" path="/exception"/>
    public string? OpenWorkspace() =>
        Rehearsal is null ? Workspace?.OpenFiles(Data.DataOfTable) : Directory.CreateDirectory(Path.Combine(Results, "workspace")).FullName;

    public LoggedJob ToLog(string data) =>
        new()
        {
            Run = $"{Offer.Run}",
            Number = Offer.Brief.Number,
            Name = Offer.Brief.Name,
            Author = Offer.Brief.Author,
            Purpose = Offer.Brief.Purpose,
            Dataset = Offer.Brief.Dataset,
            Code = Code?.Hash ?? "",
            MaxCalls = request.MaxCalls,
            MaxNumbers = request.MaxNumbers,
            Released = request.Released,
            Data = data,
            Time = TimeProvider.System.GetUtcNow(),
        };

    private string? SettingOf(string key) =>
        Offer.Brief.Settings.FirstOrDefault(setting => setting.StartsWith($"{key}=", StringComparison.Ordinal))?[(key.Length + 1)..];
}
