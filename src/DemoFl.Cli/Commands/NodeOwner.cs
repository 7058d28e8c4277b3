using System.CommandLine;
using DemoFl.Hosting.Policies;
using DemoFl.Learning;
using DemoFl.Node.Owner;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Cli.Commands;

/// <summary>
/// <c>--policy</c> and <c>--no-log</c>: what the owner of this process's nodes accepts, and the records and counts of those nodes, which are this
/// process's alone until it is disposed.
/// </summary>
internal sealed class NodeOwner : IDisposable
{
    private static readonly Option<FileInfo?> PolicyFile = new("--policy")
    {
        Description = "Policy file (YAML) that restricts the jobs this node accepts. See `demofl node policy check`.",
    };

    private static readonly Option<bool> NoLog = new("--no-log") { Description = "Do not log this node's outgoing data (see `demofl node log`)." };

    private readonly OwnerPolicy? _policy;
    private readonly bool _records;
    private readonly List<IDisposable> _open = [];

    private NodeOwner(OwnerPolicy? policy, bool records) => (_policy, _records) = (policy, records);

    /// <summary>What the loader must keep to.</summary>
    public DatasetLimits Limits => new(_policy?.Columns, _policy?.DataShare ?? 1);

    /// <summary>The most that training with differential privacy may tell of the data.</summary>
    public PrivacyBudget Budget => _policy?.Budget ?? PrivacyBudget.Usual;

    /// <summary>Whether the policy says yes to showing updates to the server.</summary>
    public bool AllowsPlain => _policy?.Layouts?.Any(l => !Delivery.Of(l).HasLeaders) ?? false;

    /// <summary>What the policy lets be asked besides training.</summary>
    public IReadOnlyList<string> Subjects => _policy?.Subjects ?? [];

    public static void AddTo(Command command)
    {
        command.Options.Add(PolicyFile);
        command.Options.Add(NoLog);
    }

    /// <summary>Reads the policy; nothing is opened yet.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="external">Whether a trainer of the owner's holds the data.</param>
    /// <exception cref="CliException">The policy is wrong, or limits data that this node does not hold.</exception>
    public static NodeOwner Read(ParseResult parsed, bool external)
    {
        var policy = parsed.GetValue(PolicyFile) is { } file ? PolicyReader.Read(file.FullName) : null;
        return external && (policy?.Columns is not null || policy?.DataShare is not null)
            ? throw new CliException(
                $"The policy sets {(policy.Columns is null ? "data-share" : "columns")}, and with --trainer the trainer holds the data. Leave it out, and have the trainer enforce it.")
            : new NodeOwner(policy, !parsed.GetValue(NoLog));
    }

    /// <summary>Opens the policy with its count, the record, and what is kept of other owners' books, for a node; null where there is none.</summary>
    /// <param name="name">The node's.</param>
    /// <param name="keys">The folder of its key.</param>
    /// <exception cref="CliException">Another process has the node's folder, or nothing can be written there.</exception>
    public (OwnerRules? Rules, OwnerRecord? Record, OtherBooks Books) Open(string name, string keys)
    {
        try
        {
            bool counts = _policy is { CountsRounds: true };
            if (!_records && !counts)
            {
                return (_policy is null ? null : new OwnerRules(_policy), null, new OtherBooks());
            }

            var folder = Opened(OwnerFolder.Take(keys, name));
            return (
                _policy is null ? null : new OwnerRules(_policy, counts ? new RoundBudget(folder) : null),
                _records ? Opened(OwnerRecord.Open(folder, name)) : null,
                Opened(OtherBooks.Open(folder)));
        }
        catch (RecordException e)
        {
            throw new CliException(TextTable.Printable(e.Message), Refusals.CodeOf(e), e);
        }
    }

    /// <summary>Gives an external trainer its privacy budget. Its data has no path here, so the log lies beside the node's key.</summary>
    public void TrackBudget(Node.ITrainer trainer, string name, string keys)
    {
        if (trainer is Node.Trainers.ExternalTrainer external)
        {
            external.Spending = new SpendingRule(Path.Combine(keys, $"{name}.trainer.book"), Budget);
        }
    }

    /// <summary>Closes the records, then gives the folders back.</summary>
    public void Dispose()
    {
        _open.Reverse();
        _open.ForEach(o => o.Dispose());
    }

    private T Opened<T>(T opened)
        where T : IDisposable
    {
        _open.Add(opened);
        return opened;
    }
}
