using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using DemoFl.Market;
using DemoFl.Storage;

namespace DemoFl.Marketplace.Desk;

/// <summary>
/// The file of admitted accounts and open invitations, one per line. It is read for every call, so edits apply at once. An invitation
/// is stored as a hash, and is replaced by the account that redeems it. Thread-safe.
/// </summary>
internal sealed class MarketRoster(string path, TimeProvider clock)
{
    public const int InvitationDays = 7;

    private const string Invitation = "invitation";

    private readonly Lock _gate = new();

    /// <exception cref="InvalidDataException">The file is missing or has an invalid line.</exception>
    public void Check()
    {
        if (!File.Exists(path))
        {
            throw new InvalidDataException($"There is no roster {path}. List one account per line, or run `demofl market invite`.");
        }

        int wrong = Lines().FindIndex(IsMalformed);
        if (wrong >= 0)
        {
            throw new InvalidDataException(
                $"{path}:{wrong + 1} is not an account. Write 0x and 40 hexadecimal digits, and comments after #."
            );
        }

        static bool IsMalformed(string line) => WordsOf(line) is not ([] or [Invitation, _, _]) && AccountIn(line) is null;
    }

    public bool Admits(Account account) => Lines().Exists(line => AccountIn(line) == account);

    /// <summary>Adds a single-use invitation and returns its code.</summary>
    public string Invite()
    {
        string code = RandomNumberGenerator.GetHexString(32, lowercase: true);
        var expiry = clock.GetUtcNow().AddDays(InvitationDays);
        Rewrite(lines => lines.Append(string.Create(CultureInfo.InvariantCulture, $"{Invitation} {HashOf(code)} {expiry:s}Z")));
        return code;
    }

    /// <summary>Admits the account if the code is an open invitation.</summary>
    public void Redeem(string code, Account account, string name)
    {
        bool IsOpen(string line)
        {
            if (WordsOf(line) is not [Invitation, var hash, var expiry] || hash != HashOf(code.Trim()))
            {
                return false;
            }

            return DateTimeOffset.TryParse(expiry, CultureInfo.InvariantCulture, out var until) && until > clock.GetUtcNow();
        }

        if (!Admits(account) && Lines().Exists(IsOpen))
        {
            Rewrite(lines => lines.Select(l => IsOpen(l) ? $"{account} # {string.Concat(name.Where(c => !char.IsControl(c)))}" : l));
        }
    }

    private static string[] WordsOf(string line) => line.Split('#')[0].Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    private static Account? AccountIn(string line) => WordsOf(line) is [var word] && Account.Is(word) ? new Account(word) : null;

    private static string HashOf(string code) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(code)));

    private List<string> Lines() => File.Exists(path) ? [.. File.ReadLines(path)] : [];

    private void Rewrite(Func<List<string>, IEnumerable<string>> change)
    {
        lock (_gate)
        {
            // The server and `market invite` are separate processes.
            using var exclusive = new FileStream($"{path}.lock", FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            byte[] text = Encoding.UTF8.GetBytes(string.Concat(change(Lines()).Select(line => $"{line}\n")));
            DurableFile.Write(path, file => file.Write(text));
        }
    }
}
