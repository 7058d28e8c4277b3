using System.Buffers;
using System.Text;

namespace DemoFl.Tables;

/// <summary>A quoted cell that spans lines.</summary>
/// <param name="Column">Its index in the row.</param>
/// <param name="Text">The bytes between its quotes, as Latin-1.</param>
internal readonly record struct MultilineCell(int Column, string Text);

/// <summary>
/// Splits the first row of delimited text into cells, up to LF, CR or CRLF. As in spreadsheets, a quote is special only at the start of a
/// cell, which may then hold separators, line breaks and doubled quotes.
/// </summary>
internal sealed class LineSplitter(byte separator)
{
    private readonly SearchValues<byte> _ends = SearchValues.Create([separator, (byte)'\n', (byte)'\r']);

    /// <summary>The ends of a line, and the bytes that need a look at their cell: quotes, and blanks that may have to be trimmed.</summary>
    private readonly SearchValues<byte> _stops = SearchValues.Create(separator == '\t' ? "\n\r\" "u8 : "\n\r\" \t"u8);

    /// <summary>Number of quoted line breaks in the last row.</summary>
    public int InnerLines { get; private set; }

    /// <summary>The cells of the last row that span lines.</summary>
    public List<MultilineCell> MultilineCells { get; } = [];

    /// <summary>Whether a cell of the last row spans lines, and goes on after its closing quote, which no writer of CSV does.</summary>
    public bool EndsQuoteMidCell { get; private set; }

    /// <summary>
    /// Returns the row's length with its terminator; 0 if it is incomplete, which at the end of the file means an unclosed quote.
    /// </summary>
    /// <param name="text">Begins with the row.</param>
    /// <param name="isAll">Whether the text reaches the end of the file.</param>
    /// <param name="row">Receives the cells.</param>
    public int Split(ReadOnlySpan<byte> text, bool isAll, Row row)
    {
        InnerLines = 0;
        EndsQuoteMidCell = false;
        MultilineCells.Clear();
        int stop = text.IndexOfAny(_stops);
        bool isPlainLine = stop >= 0 && text[stop] is (byte)'\n' or (byte)'\r' && row.IsAllText;
        if (isPlainLine)
        {
            row.AddLine(text[..stop], separator);
        }

        for (int at = 0; ; )
        {
            int length = isPlainLine ? stop : AddCell(text[at..], isAll, row);
            if (length < 0)
            {
                return 0;
            }

            at += length;
            if (at == text.Length)
            {
                return isAll ? at : 0;
            }

            switch (text[at++])
            {
                case (byte)'\r' when at == text.Length && !isAll:
                    return 0; // the LF may be the next byte
                case (byte)'\r' when at < text.Length && text[at] == '\n':
                    return at + 1;
                case (byte)'\r' or (byte)'\n':
                    return at;
            }
        }
    }

    private int AddCell(ReadOnlySpan<byte> text, bool isAll, Row row)
    {
        int blanks = text.IsEmpty || text[0] > '"' ? -1 : text.IndexOfAnyExcept((byte)' ');
        return blanks >= 0 && text[blanks] == '"' ? AddQuoted(text, blanks + 1, isAll, row) : AddPlain(text, isAll, row);
    }

    private int AddPlain(ReadOnlySpan<byte> text, bool isAll, Row row)
    {
        int length = text.IndexOfAny(_ends);
        if (length < 0 && !isAll)
        {
            return -1;
        }

        length = length < 0 ? text.Length : length;
        row.Add(text[..length]);
        return length;
    }

    private int AddQuoted(ReadOnlySpan<byte> text, int start, bool isAll, Row row)
    {
        int quote = start;
        bool isDoubled = false;
        while (true)
        {
            int next = text[quote..].IndexOf((byte)'"');
            if (next < 0)
            {
                return -1;
            }

            quote += next;
            if (quote + 1 == text.Length && !isAll)
            {
                return -1;
            }

            if (quote + 1 == text.Length || text[quote + 1] != '"')
            {
                break;
            }

            isDoubled = true;
            quote += 2;
        }

        int behind = text[(quote + 1)..].IndexOfAny(_ends);
        if (behind < 0 && !isAll)
        {
            return -1;
        }

        int end = behind < 0 ? text.Length : quote + 1 + behind;
        var content = text[start..quote];
        InnerLines += content.Count((byte)'\n') + (content.Contains((byte)'\n') ? 0 : content.Count((byte)'\r'));
        var tail = text[(quote + 1)..end].Trim((byte)' ');
        if (content.ContainsAny((byte)'\n', (byte)'\r'))
        {
            EndsQuoteMidCell |= !tail.IsEmpty;
            MultilineCells.Add(new MultilineCell(row.Count, Encoding.Latin1.GetString(content)));
        }

        row.Add(isDoubled || !tail.IsEmpty ? Unquoted(content, tail) : content);
        return end;
    }

    // Latin-1 round-trips arbitrary bytes.
    private static byte[] Unquoted(ReadOnlySpan<byte> content, ReadOnlySpan<byte> tail) =>
        Encoding.Latin1.GetBytes(
            Encoding.Latin1.GetString(content).Replace("\"\"", "\"", StringComparison.Ordinal) + Encoding.Latin1.GetString(tail)
        );
}
