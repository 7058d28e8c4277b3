using DemoFl.Chaos.Oracle;

namespace DemoFl.Chaos.Processes;

/// <summary>Institutions that need no server, as processes of their own, and a way from each to each other that can be cut.</summary>
internal sealed class ProcessAlliance : ProcessGroup
{
    private ProcessAlliance(Workshop workshop, FederationPlan plan)
        : base(workshop, plan)
    {
        (Streets, Audit) = (new Streets(plan.Nodes), new AgreementAudit(plan.Dimension, Nodes));
        Events.Happened += happened =>
        {
            if (happened.Kind == "listening")
            {
                Streets.Lead(PlaceOf(happened.Source), new Uri(happened.Text("address")).Port);
            }
        };
        foreach (string name in Nodes)
        {
            WritePeersFile(name);
        }
    }

    public Streets Streets { get; }

    /// <summary>What has been seen of their agreement so far.</summary>
    public AgreementAudit Audit { get; }

    /// <summary>Who coordinates by the word of most that run.</summary>
    /// <exception cref="ChaosException">Nobody knows of a coordinator.</exception>
    public string Coordinator => Events.All
        .Where(e => e.Kind == "follows" && Runs(e.Source) && Of(e.Source).Life == e.Life)
        .GroupBy(e => e.Source, e => e.Text("coordinator")).GroupBy(words => words.Last())
        .MaxBy(followers => followers.Count())?.Key ?? throw new ChaosException("Nobody knows of a coordinator.");

    /// <summary>All institutions run.</summary>
    public static async Task<ProcessAlliance> StartAsync(Workshop workshop, FederationPlan plan)
    {
        var alliance = new ProcessAlliance(workshop, plan);
        try
        {
            await alliance.StartTrainerAsync();
            alliance.Start(alliance.Nodes);
            return alliance;
        }
        catch
        {
            await alliance.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts institutions that do not run, with what they have on their disks.</summary>
    public void Start(params IEnumerable<string> names)
    {
        foreach (string name in names)
        {
            Begin(name, FederationCommand.OfInstitution(this, name));
        }
    }

    /// <summary>Its number in <see cref="Streets"/>.</summary>
    public int PlaceOf(string name) => Nodes.TakeWhile(n => n != name).Count();

    public string PeersFileOf(string name) => Path.Combine(Folder, $"{name}.yaml");

    public string RunFolderOf(string name) => Path.Combine(Folder, "runs", name);

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await Streets.DisposeAsync();
    }

    /// <summary>The same names and keys for all, and for each its own ways to the others.</summary>
    private void WritePeersFile(string name) => File.WriteAllText(PeersFileOf(name), $"""
        run: chaos
        institutions:
        {string.Join('\n', Nodes.Select(n => $"  - {n} {Streets.AddressOf(PlaceOf(name), PlaceOf(n))} {Identities.PublicKeyOf(n)}"))}

        """);
}
