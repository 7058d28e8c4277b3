using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using DemoFl.Market;
using DemoFl.Storage;

namespace DemoFl.Marketplace.Members;

/// <summary>A member's storage: account key, datasets, decisions, its own sales, and purchased models with their keys.</summary>
internal sealed class MemberFolder
{
    public const string KeyFile = "account.key";

    private readonly string _path;

    /// <exception cref="IOException">The folder cannot be used.</exception>
    public MemberFolder(string path)
    {
        _path = Directory.CreateDirectory(path).FullName;
        foreach (string part in (string[])["tables", "agreed", "sales", "models"])
        {
            Directory.CreateDirectory(Path.Combine(_path, part));
        }

        Key = AccountKey.LoadOrCreate(Path.Combine(_path, KeyFile));
    }

    public AccountKey Key { get; }

    /// <summary>The market's contract address, pinned on first use; null before that.</summary>
    public Account? Market
    {
        get => File.Exists(MarketFile) ? new Account(File.ReadAllText(MarketFile).Trim()) : null;
        set => DurableFile.Write(MarketFile, file => file.Write(System.Text.Encoding.ASCII.GetBytes($"{value}\n")));
    }

    /// <summary>The market's Ethereum chain, pinned on first use; null before that, and if the market hosts its own.</summary>
    public long? ChainId
    {
        get => File.Exists(FileFor("chain-id")) ? long.Parse(File.ReadAllText(FileFor("chain-id")), CultureInfo.InvariantCulture) : null;
        set => DurableFile.Write(FileFor("chain-id"), file => file.Write(System.Text.Encoding.ASCII.GetBytes($"{value}\n")));
    }

    /// <summary>Buyers that a user has approved before.</summary>
    public HashSet<Account> KnownBuyers
    {
        get
        {
            string[] lines = File.Exists(BuyersFile) ? File.ReadAllLines(BuyersFile) : [];
            return [.. lines.Where(Account.Is).Select(line => new Account(line))];
        }
    }

    /// <summary>The IDs of the sales that a user has declined.</summary>
    public string[] Declined => File.Exists(DeclinedFile) ? File.ReadAllLines(DeclinedFile) : [];

    private string MarketFile => Path.Combine(_path, "market");

    private string BuyersFile => Path.Combine(_path, "buyers");

    private string DeclinedFile => Path.Combine(_path, "declined");

    public void AddBuyer(Account buyer) => WriteLines(BuyersFile, KnownBuyers.Append(buyer).Select(account => $"{account}"));

    public void RemoveBuyer(Account buyer) => WriteLines(BuyersFile, KnownBuyers.Except([buyer]).Select(account => $"{account}"));

    public void AddDeclined(string sale) => WriteLines(DeclinedFile, Declined.Append(sale));

    public void RemoveDeclined(string sale) => WriteLines(DeclinedFile, Declined.Except([sale]));

    public IEnumerable<OwnTable> Tables => ReadAll("tables", "table.json", MemberJson.Default.OwnTable);

    public IEnumerable<AgreedSale> Agreed => ReadAll("agreed", "", MemberJson.Default.AgreedSale);

    public IEnumerable<OwnOrder> Orders => ReadAll("models", "order.json", MemberJson.Default.OwnOrder);

    /// <summary>The last known state of each sale that the member has ordered or consented to.</summary>
    public IEnumerable<SaleFacts> Sales => ReadAll("sales", "", MarketplaceJson.Default.SaleFacts);

    /// <summary>Path of a dataset's file.</summary>
    public string RowsOf(string table) =>
        Directory.EnumerateFiles(Path.Combine(_path, "tables", table), "rows*").FirstOrDefault()
        ?? throw new InvalidDataException("The dataset's file is missing. Share the dataset again.");

    /// <summary>Stores a dataset with a copy of its file, so that the committed rows cannot change.</summary>
    public void Keep(OwnTable table, string rows)
    {
        string folder = Directory.CreateDirectory(Path.Combine(_path, "tables", table.Id)).FullName;
        string copy = Path.Combine(folder, $"rows{Path.GetExtension(rows)}");
        if (!File.Exists(copy))
        {
            using var from = File.OpenRead(rows);
            DurableFile.Write(copy, from.CopyTo, SecretMode);
        }

        Write(Path.Combine(folder, "table.json"), table, MemberJson.Default.OwnTable);
    }

    public void Change(OwnTable table) => Write(Path.Combine(_path, "tables", table.Id, "table.json"), table, MemberJson.Default.OwnTable);

    /// <summary>Deletes a dataset. Its record goes first, so that a crash cannot leave it shared.</summary>
    public void Forget(OwnTable table)
    {
        string folder = Path.Combine(_path, "tables", table.Id);
        File.Delete(Path.Combine(folder, "table.json"));
        DurableFile.SyncDirectory(folder);
        Directory.Delete(folder, recursive: true);
    }

    public void Keep(AgreedSale agreed) =>
        Write(Path.Combine(_path, "agreed", $"{agreed.Sale}.json"), agreed, MemberJson.Default.AgreedSale);

    public void Forget(AgreedSale agreed)
    {
        string folder = Path.Combine(_path, "agreed");
        File.Delete(Path.Combine(folder, $"{agreed.Sale}.json"));
        DurableFile.SyncDirectory(folder);
    }

    /// <summary>Stores a sale's state unless it is unchanged, because the market repeats all sales at each connection.</summary>
    public void Keep(SaleFacts sale)
    {
        string path = Path.Combine(_path, "sales", $"{sale.Id}.json");
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(sale, MarketplaceJson.Default.SaleFacts);
        if (!File.Exists(path) || !File.ReadAllBytes(path).SequenceEqual(json))
        {
            DurableFile.Write(path, file => file.Write(json), SecretMode);
        }
    }

    public void Keep(OwnOrder order)
    {
        Directory.CreateDirectory(Path.Combine(_path, "models", order.Sale));
        Write(Path.Combine(_path, "models", order.Sale, "order.json"), order, MemberJson.Default.OwnOrder);
    }

    public void KeepKey(string sale, PaillierKey key)
    {
        Directory.CreateDirectory(Path.Combine(_path, "models", sale));
        key.Save(Path.Combine(_path, "models", sale, "model.key"));
    }

    public PaillierKey KeyOf(string sale) => PaillierKey.Load(Path.Combine(_path, "models", sale, "model.key"));

    public string FileFor(string name) => Path.Combine(_path, name);

    private static UnixFileMode SecretMode => UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private static void Write<T>(string path, T content, JsonTypeInfo<T> form) =>
        DurableFile.Write(path, file => JsonSerializer.Serialize(file, content, form), SecretMode);

    private static void WriteLines(string path, IEnumerable<string> lines)
    {
        string text = string.Concat(lines.Distinct().Select(line => $"{line}\n"));
        DurableFile.Write(path, file => file.Write(System.Text.Encoding.ASCII.GetBytes(text)));
    }

    private IEnumerable<T> ReadAll<T>(string part, string file, JsonTypeInfo<T> form)
    {
        string folder = Path.Combine(_path, part);
        var paths =
            file.Length == 0
                ? Directory.EnumerateFiles(folder, "*.json")
                : Directory.EnumerateDirectories(folder).Select(f => Path.Combine(f, file)).Where(File.Exists);
        foreach (string path in paths.Order(StringComparer.Ordinal))
        {
            T content;
            try
            {
                content = JsonSerializer.Deserialize(File.ReadAllBytes(path), form)!;
            }
            catch (JsonException e)
            {
                throw new InvalidDataException($"{path} is damaged: {e.Message} Restore the folder from a backup.", e);
            }

            yield return content;
        }
    }
}

/// <summary>A sale that an owner takes part in.</summary>
/// <param name="Sale">The sale.</param>
/// <param name="Table">ID of the dataset used.</param>
/// <param name="Consent">The signed consent.</param>
/// <param name="Draw">The only set of consents for which this owner has revealed its secret; null before the draw.</param>
internal sealed record AgreedSale(string Sale, string Table, SignedText Consent, string? Draw = null);

/// <summary>A model that a member ordered.</summary>
/// <param name="Sale">The sale.</param>
/// <param name="Request">The signed request.</param>
/// <param name="Ordered">
/// Terms and initial model, persisted before payment to prevent paying twice. Null while consents are collected.
/// </param>
/// <param name="Memory">The buyer's evaluation state.</param>
/// <param name="Weights">The model, once it is bought.</param>
internal sealed record OwnOrder(string Sale, SignedText Request, OrderedSale? Ordered, BuyerMemory Memory, IReadOnlyList<double>? Weights)
{
    /// <summary>The trainers' standardised means of the target and the features; null for a sale without guarantees.</summary>
    public IReadOnlyList<double>? Means { get; init; }

    /// <summary>The listings with the order's columns, up to its payment. They may be withdrawn later. Null if none were stored.</summary>
    public IReadOnlyList<SharedTable>? Listings { get; init; }

    /// <summary>The columns in which the buyer has declared that the owners' categories or scales really differ, or null.</summary>
    public IReadOnlyList<string>? OwnersDifferIn { get; init; }

    /// <summary>Shows only the sale's ID.</summary>
    public override string ToString() => Sale;
}
