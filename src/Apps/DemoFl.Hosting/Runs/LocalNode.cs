using DemoFl.Hosting.Nodes;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Sites;
using Microsoft.Extensions.Logging;

namespace DemoFl.Hosting.Runs;

/// <summary>
/// The settings of one node process of a local run, as a command line or as a host in this process. The run's user holds all tables, so
/// the node allows the job, and keeps neither a node log nor a disclosure log.
/// </summary>
internal sealed record LocalNode(string Name, string KeyFolder, string RosterFile)
{
    private const DitherSource Dither = DitherSource.Seeded;

    /// <summary>Its parties, if they have their own data.</summary>
    public IReadOnlyList<LocalParty> Parties { get; init; } = [];

    /// <summary>Otherwise, the flags that select its part of the job's data, which only the command splits.</summary>
    public IReadOnlyList<string> Split { get; init; } = [];

    public int Threads { get; init; } = 1;
    public IReadOnlyList<string> Allowed { get; init; } = [];
    public int MinRows { get; init; } = SmallestCount.Usual;
    public string? PolicyFile { get; init; }
    public NodePolicy Floors { get; init; } = new();
    public bool IsRepeatable { get; init; }

    private DataSettings Data =>
        DataSettings.Empty with
        {
            Threads = Threads,
            Specs = Parties.Take(1).ToDictionary(_ => DataSettings.Unnamed, party => party.Data),
        };

    /// <summary>The command line.</summary>
    /// <param name="address">The server's, or those of several with commas; null if it follows on standard input.</param>
    /// <param name="level">The level of its log.</param>
    public List<string> Arguments(string? address, LogLevel level)
    {
        List<string> words = address is null ? ["node", Flags.ServerFromInput] : ["node", Flags.Server, address];
        words.AddRange(Flags.Name, Name, Flags.Keys, KeyFolder, Flags.Roster, RosterFile, Flags.NoLog, Flags.NoBook);
        words.AddRange(Flags.Json, Flags.ExitWithInput, Flags.Log, level.ToString());
        words.AddRange(Flags.MinLeaders, $"{Floors.MinLeaders}", Flags.MinK, $"{Floors.MinKMin}");
        if (Parties.Count == 0 && Split.Count == 0)
        {
            words.Add(Flags.NoData);
            return words;
        }

        words.AddRange(DataArguments());
        words.AddRange(Allowed.Select(task => $"{Flags.Allow}={task}"));
        words.AddRange(Flags.MinRows, $"{MinRows}", $"{Flags.Dither}={Dither}");
        words.AddRange($"{Flags.AllowPlain}={Floors.AllowPlain}", $"{Flags.Repeatable}={IsRepeatable}");
        if (PolicyFile is not null)
        {
            words.AddRange(Flags.Policy, PolicyFile);
        }

        return words;
    }

    /// <summary>The owner for <see cref="HostOf"/>, which the caller disposes.</summary>
    public DataOwner OpenOwner()
    {
        var settings = new OwnerSettings(KeyFolder)
        {
            PolicyFile = PolicyFile,
            KeepsLog = false,
            KeepsBook = false,
        };
        return settings.Read(Name, Data);
    }

    /// <summary>The host that the command line would start.</summary>
    public NodeHost HostOf(Uri server, DataOwner owner) =>
        new([server], Name, owner, Data, new RosterTrust(Roster.Load(RosterFile)), new NodeLines(TextWriter.Null))
        {
            Count = Math.Max(1, Parties.Count),
            Beside = [.. Parties.Skip(1)],
            Floors = Floors,
            Allowed = Allowed,
            MinRows = MinRows,
            KeepsBook = false,
            Dither = Dither,
            IsRepeatable = IsRepeatable,
        };

    private string[] DataArguments() =>
        Parties switch
        {
            [] => [.. Split, Flags.Threads, $"{Threads}"],
            [{ Trainer: { } address }, ..] =>
            [
                Flags.Trainer,
                address,
                .. Parties.Skip(1).Select(other => $"{Flags.Beside}={other.Name}={other.Data}"),
            ],
            [var party, ..] => [Flags.Data, party.Data, Flags.Threads, $"{Threads}"],
        };
}
