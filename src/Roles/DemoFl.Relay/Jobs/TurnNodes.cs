using System.Collections.Concurrent;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Sessions;

namespace DemoFl.Relay.Jobs;

/// <summary>Finds out whether a running job can take turns. A node that is briefly away still counts. Thread-safe.</summary>
internal sealed class TurnNodes(Job job)
{
    private readonly ConcurrentDictionary<string, uint> _keptJobs = new();

    /// <summary>The number of nodes without data.</summary>
    public int Spares { get; private set; }

    /// <summary>The sites with data that were present as the last round opened; null before the turn's first.</summary>
    public string[]? Parties { get; private set; }

    /// <summary>The number of other training jobs that may run before this one loses state.</summary>
    public uint KeptJobs => Obstacle is null ? _keptJobs.Values.DefaultIfEmpty().Min() : 0;

    /// <summary>The reason that the job cannot take turns, or null.</summary>
    public string? Obstacle
    {
        get
        {
            if (!job.Definition.Task.HasModel)
            {
                return "only training takes turns";
            }

            if (job.Strategy is not null)
            {
                return "its strategy may have state";
            }

            if (job.Definition.Declaration.SumsStaySecret)
            {
                return "its leaders would lose their secret shares";
            }

            var keepingNone = _keptJobs.Where(site => site.Value == 0);
            string[] sites = [.. keepingNone.Select(site => site.Key).Order(StringComparer.Ordinal)];
            return sites is [] ? null : $"{Participation.Listed(sites)} cannot take turns";
        }
    }

    /// <summary>Notes the nodes that are present as a round opens.</summary>
    public void See(IEnumerable<Session> sessions)
    {
        var byData = sessions.ToLookup(session => session.HasData);
        Spares = byData[false].Count();
        Parties = [.. byData[true].Select(session => session.Credentials.Name)];
        foreach (var party in byData[true])
        {
            _keptJobs[party.Credentials.Name] = party.KeptJobs;
        }
    }
}
