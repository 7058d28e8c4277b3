using System.Text;

namespace DemoFl.Tables;

/// <summary>Detects the header row, skipping titles and comments above it.</summary>
internal sealed class HeadingFinder(IReadOnlyList<Row> rows)
{
    /// <summary>With fewer rows, a word may be unique by chance.</summary>
    private const int FewRows = 10;

    /// <param name="hasNames">Whether there is a header; null to detect it.</param>
    /// <returns>Null if the first row could be either a header or data.</returns>
    public Heading? Find(bool? hasNames)
    {
        if (hasNames is null && CountsLine.Read(rows[0]) is { } counts)
        {
            return new Heading(1, null, counts.Features + 1, counts);
        }

        int titles = hasNames == false ? 0 : Titles();
        if (titles > 0 && (hasNames == true || AreNames(titles) == true))
        {
            return Named(titles);
        }

        return (hasNames ?? AreNames(0)) switch
        {
            true => Named(0),
            false => new Heading(0, null, rows[0].Count),
            null => null,
        };
    }

    /// <summary>Whether the row below the header has no number, but different names above several columns of numbers.</summary>
    public bool ContinuesBelow(Heading heading)
    {
        int row = heading.Rows;
        if (heading.Names is null || row >= rows.Count)
        {
            return false;
        }

        int[] columns = [.. Enumerable.Range(0, rows[row].Count)];
        if (columns.Any(i => KindOf(row, i) == CellKind.Number))
        {
            return false;
        }

        var aboveNumbers = columns.Where(i => IsWordAboveNumbers(row, i));
        var words = aboveNumbers.Select(i => CellText.Of(rows[row][i]));
        var names = words.Where(word => !MissingCodes.IsWord(word));
        return names.Distinct().Skip(1).Any();
    }

    private Heading Named(int row)
    {
        var header = rows[row];
        var texts = Enumerable.Range(0, header.Count).Select(i => CellText.Of(header[i]).Trim());
        return new Heading(row + 1, [.. texts.Select(FormulaGuard.Unguarded)], header.Count);
    }

    /// <summary>Counts leading title and comment rows: a single text cell, or a row of another width that starts with #.</summary>
    private int Titles()
    {
        int titles = 0;
        while (titles < rows.Count && IsTitle(titles))
        {
            titles++;
        }

        return titles < rows.Count && rows[titles].Count > 1 ? titles : 0;
    }

    private bool IsTitle(int row)
    {
        if (rows[row].IsBlankFrom(1))
        {
            return KindOf(row, 0) == CellKind.Word;
        }

        bool isComment = rows[row][0].StartsWith("#"u8);
        return isComment && rows[row].Count != rows[^1].Count;
    }

    /// <summary>Whether a row is a header; null if ambiguous.</summary>
    private bool? AreNames(int row)
    {
        int last = rows[row].Count - 1;
        int[] columns = [.. Enumerable.Range(0, last + 1)];
        CellKind[] kinds = Array.ConvertAll(columns, i => KindOf(row, i));
        int numbers = kinds.AsSpan(0, last).Count(CellKind.Number);
        if (numbers == 0 || columns.Any(i => IsWordAboveNumbers(row, i)))
        {
            return true;
        }

        // Exporters call unnamed columns 0, 1, 2. A leading empty cell marks a row index column.
        int first = kinds[0] == CellKind.Empty ? 1 : 0;
        bool IsOwnNumber(int column) => rows[row][column].SequenceEqual(Encoding.ASCII.GetBytes($"{column - first}"));
        if (columns.Skip(first).All(IsOwnNumber))
        {
            if (first == 1)
            {
                return true;
            }

            return last < 2 || (last == 2 && Recurs(row, last)) ? false : null;
        }

        return kinds[last] == CellKind.Word && numbers == last && rows.Count - row > FewRows && IsOnlyOddWord(row, last) ? null : false;
    }

    private bool IsWordAboveNumbers(int row, int column) => KindOf(row, column) == CellKind.Word && IsNameOfNumbers(row, column);

    private bool IsNameOfNumbers(int row, int column)
    {
        bool hasNumber = false;
        for (int i = row + 1; i < rows.Count; i++)
        {
            var kind = column < rows[i].Count ? KindOf(i, column) : CellKind.Empty;
            if (kind == CellKind.Word)
            {
                return false;
            }

            hasNumber |= kind == CellKind.Number;
        }

        return hasNumber && char.IsLetter(CellText.Of(rows[row][column])[0]);
    }

    /// <summary>Whether this row has the column's only unique word, preceded only by integers (possibly years as column names).</summary>
    private bool IsOnlyOddWord(int row, int column)
    {
        if (Enumerable.Range(0, column).Any(i => rows[row][i].ContainsAny(".,eE"u8)))
        {
            return false;
        }

        var below = rows.Skip(row + 1).Where(r => r.Count > column);
        var words = below.CountBy(r => CellText.Of(r[column])).ToArray();
        return !Recurs(row, column) && words.All(w => w.Value > 1);
    }

    private bool Recurs(int row, int column)
    {
        for (int i = row + 1; i < rows.Count; i++)
        {
            if (column < rows[i].Count && rows[i][column].SequenceEqual(rows[row][column]))
            {
                return true;
            }
        }

        return false;
    }

    private CellKind KindOf(int row, int column)
    {
        var cell = rows[row][column];
        if (MissingValue.Is(cell))
        {
            return CellKind.Empty;
        }

        if (NumberParser.Read(CellText.Of(cell)) is null)
        {
            return CellKind.Word;
        }

        return CellKind.Number;
    }

    private enum CellKind
    {
        Empty,
        Word,
        Number,
    }
}
