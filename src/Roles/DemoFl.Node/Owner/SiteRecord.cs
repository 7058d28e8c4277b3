using System.Globalization;
using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Node.Owner;

/// <summary>The part that code on a table has in a <see cref="SiteRecord"/>.</summary>
/// <param name="IsStrict">See <see cref="ISiteRecord.IsStrict"/>.</param>
/// <param name="IsTold">Whether the job's approved request has said that the site of this name is exposed.</param>
internal sealed record CodeSites(bool IsStrict, Func<string, bool> IsTold)
{
    /// <summary>The number of sites that the request has named. It has told the owner nothing about a set that settles smaller.</summary>
    public int Named { get; init; }
}

/// <summary>
/// A dataset's record of the sites with which it was summed, for one connection to one job. It lies beside the disclosure log, and outlives
/// jobs and servers. After <see cref="Read"/>, a failure of its files is a <see cref="RecordException"/>. One call at a time.
/// </summary>
internal sealed class SiteRecord : ISiteRecord
{
    private readonly OwnerTableSource _source;
    private readonly SiteRequests _requests;
    private readonly JobTerms _job;
    private readonly CodeSites? _code;

    private SiteRecord(OwnerTableSource source, JobTerms job, CodeSites? code)
    {
        _code = code;
        _source = source;
        _requests = new SiteRequests(source);
        _job = job;
    }

    public IReadOnlyList<SiteSet> Entries { get; private set; } = [];

    public IReadOnlyList<StoredDigest> Digests { get; private init; } = [];

    public bool DemandsFixedParties { get; private init; }

    public bool IsStrict { get; private init; }

    public int KMin => _job.KMin;

    public bool SamplesParties => _job.SamplesParties;

    /// <summary>Whether a job trains a model by exact secure sums. Queries and evaluations have the rules of their levels.</summary>
    public static bool Covers(JobTerms job) =>
        job is { Noise: null, Delivery.HasLeaders: true } && (job.HasWeights || job.HasFixedParties || job.Declaration.ReadsEveryRow);

    /// <param name="source">The place of the record and of its requests.</param>
    /// <param name="job">The job.</param>
    /// <param name="earlier">The digests that the node has stored.</param>
    /// <param name="demandsFixed">Whether the policy has <c>fixed-parties</c>.</param>
    /// <param name="code">Null unless the job's code is handed a table.</param>
    /// <exception cref="InvalidDataException">A file is damaged, or has lost entries.</exception>
    public static SiteRecord Read(OwnerTableSource source, JobTerms job, PartySetStore earlier, bool demandsFixed, CodeSites? code = null)
    {
        var record = new SiteRecord(source, job, code)
        {
            Digests = earlier.All(),
            DemandsFixedParties = demandsFixed,
            IsStrict = code is { IsStrict: true },
        };
        try
        {
            record.Entries = [.. record._requests.Questions.Select(SetOf), .. LoggedFit.Read(source.Book).Select(SetOf)];
        }
        catch (Exception e) when (e is FormatException or ArgumentException or OverflowException)
        {
            throw new InvalidDataException($"{LoggedFit.PathOf(source.Book)} is damaged. Stop the node, and restore it from a backup.", e);
        }

        return record;
    }

    public static RecordException Unusable(string book, Exception cause) =>
        new($"The record of sites beside {book} cannot be used: {cause.Message.TrimEnd('.')}. Fix that, and the node joins again.", cause);

    public string? Ask(ValueList<NodeId> sites, ValueList<NodeId> exposed) =>
        RefusalOf(() =>
        {
            bool isTold = exposed.Count > 0 && sites.Count >= _code?.Named && IdsOf(exposed).All(IsTold);
            if (!isTold && !_requests.AreApproved(IdsOf(sites)))
            {
                Require(IdsOf(sites), ExposedIds(exposed));
            }
        });

    /// <summary>The rule group-median has fixed groups of its own, which its declaration states.</summary>
    public string? AskToContinue(ValueList<NodeId> sites) =>
        _job.AveragingKeys.Contains("rule")
            ? null
            : RefusalOf(() => _requests.RequireContinuing(IdsOf(sites), _job.Table?.ColumnNames ?? []));

    public string? AskAgain(ValueList<NodeId> sites) =>
        RefusalOf(() => _requests.RequireEarlier(IdsOf(sites), waitsInQueue: !_job.Declaration.CallsFunctions()));

    /// <summary>Appends a job's set durably.</summary>
    public void Add(SiteSet set)
    {
        var entry = new LoggedFit($"{set.Run}", IdsOf(set.Sites), IsEvaluation: false)
        {
            Kind = set.Kind == SiteSetKind.Fixed ? FitKind.Fixed : FitKind.Invited,
            KMin = set.KMin,
            Groups = set.Groups.Count > 0 ? [.. set.Groups] : null,
        };
        Guarded(() => entry.AppendTo(_source.Book));
    }

    private static SiteSet SetOf(LoggedFit fit)
    {
        var kind = fit switch
        {
            { IsEvaluation: true } or { Kind: FitKind.Attempt } => SiteSetKind.Attempt,
            { Kind: FitKind.Fixed } => SiteSetKind.Fixed,
            _ => SiteSetKind.Invited,
        };
        var sites = fit.Sites.Select(SiteOf);
        var set = new SiteSet(RunOf(fit.Run), sites, kind, fit.KMin) { Groups = new(fit.Groups ?? []) };
        ArgumentOutOfRangeException.ThrowIfNotEqual(fit.Groups?.Length ?? set.Sites.Count, set.Sites.Count, nameof(fit));
        return set;
    }

    private static SiteSet SetOf(LoggedQuestion question)
    {
        // The run of such an entry has a set of its own, which may still grow.
        bool isOfTraining = PreparationEntries.Include(question) || CodeEntries.IsOfTrainingCode(question);
        var kind = isOfTraining ? SiteSetKind.Preparation : SiteSetKind.Query;
        return new SiteSet(RunOf(question.Run), question.Sites.Select(SiteOf), kind, kMin: 0);
    }

    private static RunId RunOf(string id) => new(UInt128.Parse(id, NumberStyles.HexNumber, CultureInfo.InvariantCulture));

    private static NodeId SiteOf(string id) => new(new Hash256(Convert.FromHexString(id)));

    private static string[] IdsOf(ValueList<NodeId> sites) => [.. sites.Select(site => $"{site.Value}")];

    private static string[] ExposedIds(ValueList<NodeId> exposed) => exposed.Count > 0 ? IdsOf(exposed) : [SiteRequests.Unrecorded];

    private bool IsTold(string party) => _code is not null && _requests.NameOf(party) is { } name && _code.IsTold(name);

    private void Require(string[] parties, string[] exposed)
    {
        if (_job.Declaration.CallsFunctions())
        {
            _requests.RequireForFunctions(parties, exposed);
        }
        else
        {
            _requests.Require(parties, exposed, _job.Table?.ColumnNames ?? [], trains: true, waits: true);
        }
    }

    private string? RefusalOf(Action require)
    {
        try
        {
            Guarded(require);
            return null;
        }
        catch (NoAnswerException refusal)
        {
            return refusal.Message;
        }
    }

    private void Guarded(Action work)
    {
        try
        {
            work();
        }
        catch (Exception e) when (e is InvalidDataException or BookRefusalException || RecordException.IsDenial(e))
        {
            throw Unusable(_source.Book, e);
        }
    }
}
