using System.Globalization;
using System.Numerics;
using System.Text;
using DemoFl.Storage;

namespace DemoFl.Market;

/// <summary>Append-only event log of a <see cref="LocalChain"/>, one line per event. Replaying it restores the state.</summary>
internal sealed class ChainJournal : IDisposable
{
    private readonly AppendedFile _file;

    /// <summary>Events that the chain has executed, and whose append has failed. Later events depend on them.</summary>
    private string _unwritten = "";

    private ChainJournal(AppendedFile file) => _file = file;

    /// <summary>Opens or creates the journal and returns its events.</summary>
    /// <exception cref="InvalidDataException">The journal is corrupt.</exception>
    /// <exception cref="IOException">The file is inaccessible or in use by another process.</exception>
    public static (ChainJournal Journal, IReadOnlyList<ChainEvent> Events) Open(string path)
    {
        var lines = File.Exists(path) ? LineFile.Read(path).Lines : [];
        ChainEvent[] events =
        [
            .. lines.Select(
                (line, i) =>
                    ChainEvent.Parse(Encoding.ASCII.GetString(line.Span))
                    ?? throw new InvalidDataException(
                        $"{path}:{i + 1} is not a valid entry of a market's journal. Restore the file from a backup: it records all balances."
                    )
            ),
        ];

        // Truncate a torn last line; it was never acknowledged.
        return (new ChainJournal(AppendedFile.Open(path, AppendedFile.LengthOfLines)), events);
    }

    /// <summary>Appends an event and flushes it to disk.</summary>
    public void Append(ChainEvent happened)
    {
        _unwritten += $"{happened}\n";
        _file.Append(Encoding.ASCII.GetBytes(_unwritten), durable: true);
        _unwritten = "";
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();
}

/// <summary>An executed transaction, or a grant of newly minted funds.</summary>
/// <param name="Time">Block timestamp, in Unix seconds.</param>
/// <param name="Call">The signed transaction; empty for a grant.</param>
/// <param name="To">Recipient of a grant.</param>
/// <param name="Money">Amount of a grant.</param>
internal sealed record ChainEvent(long Time, ReadOnlyMemory<byte> Call, Account To, BigInteger Money)
{
    /// <summary>Parses a journal line; null if it is not a chain event.</summary>
    public static ChainEvent? Parse(string line)
    {
        string[] words = line.Split(' ');
        if (!long.TryParse(words[0], NumberStyles.None, CultureInfo.InvariantCulture, out long time))
        {
            return null;
        }

        if (words is [_, "call", var hex] && hex.Length % 2 == 0 && hex.All(char.IsAsciiHexDigit))
        {
            return new ChainEvent(time, Convert.FromHexString(hex), default, 0);
        }

        bool isGrant = words.Length == 4 && words[1] == "grant" && Account.Is(words[2]);
        if (isGrant && BigInteger.TryParse(words[3], NumberStyles.None, CultureInfo.InvariantCulture, out var money))
        {
            return new ChainEvent(time, default, new Account(words[2]), money);
        }

        return null;
    }

    /// <summary>Formats the journal line.</summary>
    public override string ToString() =>
        Call.IsEmpty
            ? string.Create(CultureInfo.InvariantCulture, $"{Time} grant {To} {Money}")
            : string.Create(CultureInfo.InvariantCulture, $"{Time} call {Convert.ToHexStringLower(Call.Span)}");
}
