using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Runs;

/// <summary>The nodes of a local run that may lead: the first party of each process, and the spares.</summary>
internal sealed class LocalLeaders
{
    public const int MaxSpares = 64;

    private readonly JobValues _job;
    private readonly string[] _missing;

    public LocalLeaders(JobValues job, RunOptions options)
    {
        _job = job;
        var identities = new LocalIdentities(job, options.Folder) { Parties = options.Parties };
        string[][] processes = [.. Enumerable.Range(0, job.Processes).Select(process => identities.NamesOf(process).ToArray())];
        string[] others = [.. job.Candidates.Except(processes.SelectMany(names => names))];
        string[] taken = [LocalPlan.ServerName, .. processes.SelectMany(names => names)];
        var numbered = Enumerable.Range(1, taken.Length + options.Spares).Select(number => $"spare-{number}");
        Spares = [.. others.Where(name => NodeName.IsValid(name)).Concat(numbered).Except(taken).Take(options.Spares)];
        _missing = [.. others.Except(Spares)];
        var willing = processes.SelectMany(names => names.Take(1)).Concat(Spares);
        Candidates = [.. job.Candidates is [] ? willing : willing.Intersect(job.Candidates)];
    }

    /// <summary>The names of the nodes without data. They stand in for the job's candidates that are not parties.</summary>
    public string[] Spares { get; }

    /// <summary>The names of the nodes that may lead, one for each process.</summary>
    public string[] Candidates { get; }

    /// <summary>
    /// The election window of a job that sets none, or null. It must exceed the differences in the candidates' latency for the draw to be
    /// fair, and those are small on one machine. There is no draw if every candidate gets a slot.
    /// </summary>
    public string? ElectionWindow
    {
        get
        {
            if (_job.IsGiven(DeadlineKeys.Election.Key))
            {
                return null;
            }

            return Candidates.Length > _job.Leaders ? "50ms" : "0ms";
        }
    }

    public JobGuarantee Guarantee()
    {
        bool hasGroups = _job.Get(PartyLossKey.Setting) == PartyLossPolicy.Groups;
        bool waits = _job.Get(PartyLossKey.Setting) == PartyLossPolicy.Wait || (hasGroups && _job.Parties < 2 * _job.KMin);
        bool needsEveryParty = waits || _job.Task.NeedsEveryParty || _job.Rule.Groups > 0 || _job.Selected() <= _job.KMin;
        return new GuaranteeTerms(_job.Task.DeclarationOf(_job), _job.Delivery, _job.Leaders, _job.KMin)
        {
            Reseals = _job.OnLeaderLost == LossPolicy.Reseal,
            PartiesMayVary = _job.Rule.Groups == 0 && _job.Parties > _job.KMin,
            HasFixedParties = waits || hasGroups,
            HasGroups = hasGroups,
            HasStandby = Candidates.Length > _job.Leaders,
            NeededPartiesLead = needsEveryParty && Candidates.Except(Spares).Any(),
        }.ToGuarantee();
    }

    /// <summary>The reason that these nodes cannot lead the job, or null.</summary>
    public string? Problem()
    {
        if (Spares.Length > 0 && (!_job.Task.HasServer || !_job.Delivery.HasLeaders || _job.Task.DeclarationOf(_job).SumsStaySecret))
        {
            return "Nodes without data lead only with layout masked or rotating. Leave --spares out.";
        }

        if (_missing.Length > 0)
        {
            return $"The candidates {string.Join(", ", _missing)} are not names of this run's nodes. "
                + "Correct them, or raise --spares to start them without data.";
        }

        if (_job.Candidates.Length > 0 && Candidates.Length < _job.Leaders)
        {
            return $"Only {Candidates.Length} of the candidates can lead, because only a process's first party does. Raise processes.";
        }

        return Spares.Except(Candidates).Any() ? "Some spares are not among the job's candidates. Lower --spares, or name them." : null;
    }
}
