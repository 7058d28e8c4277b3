using System.Collections.Concurrent;
using System.Text.Json;
using DemoFl.Market;
using DemoFl.Storage;
using DemoFl.Tables;

namespace DemoFl.Marketplace.Desk;

/// <summary>A market's members: their admission, names, presence and listed datasets. Thread-safe.</summary>
internal sealed class MemberDirectory
{
    private const int MostLetters = 200,
        MostTables = 100;

    private readonly MarketSettings _settings;
    private readonly IOwnChain? _own;
    private readonly MarketRoster? _roster;
    private readonly string _membersFile;
    private readonly ConcurrentDictionary<(Account, string), SharedTable> _tables = [];
    private readonly Lock _gate = new();
    private Dictionary<Account, string> _members;

    public MemberDirectory(MarketSettings settings, IOwnChain? own, MarketRoster? roster, TimeProvider clock)
    {
        _settings = settings;
        _own = own;
        _roster = roster;
        Presence = new MemberPresence(settings.Patience, clock);
        _membersFile = Path.Combine(settings.Folder, "members.json");
        _members = File.Exists(_membersFile)
            ? JsonSerializer.Deserialize(File.ReadAllBytes(_membersFile), MarketplaceJson.Default.DictionaryAccountString)!
            : [];
    }

    public MemberPresence Presence { get; }

    public bool HasRoster => _roster is not null;

    /// <exception cref="UnauthorizedAccessException">The account is not on the roster.</exception>
    public void RequireAdmitted(Account who)
    {
        if (_roster?.Admits(who) == false)
        {
            throw new UnauthorizedAccessException(
                $"Account {who} is not on this market's roster. Ask the operator to add it, or for a new code to give as --invitation."
            );
        }
    }

    /// <summary>Registers a member's name. On the market's own chain, a new member gets a starting balance.</summary>
    public async Task MeetAsync(Account who, MemberFacts facts, CancellationToken stop)
    {
        string name = Named(facts.Name);
        _roster?.Redeem(facts.Invitation ?? "", who, name);
        RequireAdmitted(who);
        Presence.Touch(who);
        if (NameOf(who) == name)
        {
            return;
        }

        // Grant first, and only to an unused account: neither a crash here nor another server of the same chain grants twice.
        if (
            _own is not null
            && _settings.Welcome.Sign > 0
            && (await _own.BalanceOfAsync(who, stop)).IsZero
            && (await _own.CallsOfAsync(who, stop)).IsZero
        )
        {
            await _own.GrantAsync(who, _settings.Welcome, stop);
        }

        lock (_gate)
        {
            var members = new Dictionary<Account, string>(_members) { [who] = name };

            DurableFile.Write(_membersFile, file =>
                JsonSerializer.Serialize(file, members, MarketplaceJson.Default.DictionaryAccountString)
            );
            _members = members;
        }
    }

    /// <summary>The datasets of owners that are online. Not persisted: owners announce theirs when they connect.</summary>
    public IReadOnlyList<SharedTable> Tables =>
        [
            .. _tables
                .Values.Where(t => !Presence.IsAbsent(t.Owner))
                .OrderBy(t => t.OwnerName, StringComparer.Ordinal)
                .ThenBy(t => t.Name, StringComparer.Ordinal),
        ];

    public void Share(Account owner, SharedTable table)
    {
        _ = TableSchema.Parse(System.Text.Encoding.UTF8.GetBytes(table.Schema));
        if (table.Usual is null || !table.Usual.Values.All(u => u.IsValid()))
        {
            throw new InvalidDataException("A column's centre and scale must be finite, and its scale above 0.");
        }

        if (_tables.Keys.Count(t => t.Item1 == owner && t.Item2 != table.Id) >= MostTables)
        {
            throw new InvalidDataException($"An owner can share at most {MostTables} datasets. Withdraw one first.");
        }

        _tables[(owner, Named(table.Id))] = table with
        {
            Owner = owner,
            OwnerName = NameOf(owner),
            Name = Named(table.Name),
            Rows = Math.Max(0, table.Rows),
        };
    }

    public void Withdraw(Account owner, string table) => _tables.TryRemove((owner, table), out _);

    public static string Named(string name) =>
        name.Trim() is { Length: > 0 and <= MostLetters } trimmed
            ? trimmed
            : throw new InvalidDataException($"A name must have 1 to {MostLetters} characters.");

    private string NameOf(Account who)
    {
        lock (_gate)
        {
            return _members.GetValueOrDefault(who, who.Address);
        }
    }
}
