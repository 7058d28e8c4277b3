using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>
/// Detects rows of totals, subtotals and means. A label is not enough ("Total" is also a kind of knee replacement): the row's numbers must
/// match the rows above. A second reader sums those on demand, so a table without such labels is parsed once.
/// </summary>
internal sealed partial class TotalsRows(TableReader table, TableOptions? options) : IDisposable
{
    private const int MaxLabelBytes = 48,
        MaxDataLabels = 100;

    /// <summary>Minimum number of terms for a sum to be no coincidence, with and without a label.</summary>
    private const int FewTerms = 3,
        FewTermsUnlabelled = 10;

    private static readonly SearchValues<byte> NumberBytes = SearchValues.Create("0123456789.,-"u8);

    /// <summary>Labels that turned out to be data, with their line; 0 once they recur.</summary>
    private readonly Dictionary<string, int> _dataLabels = new(StringComparer.OrdinalIgnoreCase);

    private TableReader? _behind;
    private Sum[] _all = [],
        _group = [];
    private long _row,
        _summed,
        _unlabelledData,
        _lastTotal = -1;

    /// <summary>Rows that are labelled like totals, but whose numbers do not match.</summary>
    public IEnumerable<(string Label, int Line)> Doubtful =>
        _dataLabels.Where(l => l.Key.Length > 0 && l.Value > 0).Select(l => (l.Key, l.Value));

    /// <summary>Whether the current row summarises the rows above. Call it once for every row.</summary>
    public bool IsCurrent()
    {
        _row++;
        if (_dataLabels.Count == MaxDataLabels || LabelOf(table.Current) is not { } label)
        {
            return false;
        }

        // An empty first cell is no sign of a total where most rows have one.
        bool isCandidate = label.Length == 0 ? 2 * _unlabelledData < _row : !_dataLabels.ContainsKey(label);
        if (isCandidate && Summarises(label))
        {
            _lastTotal = _row;
            Array.Clear(_group);
            return true;
        }

        _unlabelledData += label.Length == 0 ? 1 : 0;
        _dataLabels[label] = _dataLabels.ContainsKey(label) ? 0 : table.Line;
        return false;
    }

    /// <summary>Whether a label says no more than that its row is a summary, unlike "Total knee".</summary>
    public static bool IsBare(string label) => NameWords.Of(label) is [not "all"] or ["grand", _];

    public void Dispose() => _behind?.Dispose();

    /// <summary>The row's leading label; empty if it begins with an empty cell instead, and null for an ordinary row.</summary>
    private static string? LabelOf(Row row)
    {
        int first = 0;
        while (first < row.Count - 1 && !row.TryGetNumber(first, out _) && row[first].IsEmpty)
        {
            first++;
        }

        if (!row.TryGetNumber(first, out _) && row[first] is { Length: <= MaxLabelBytes } cell && cell.ContainsAnyExcept(NumberBytes))
        {
            Span<char> letters = stackalloc char[MaxLabelBytes];
            if (Label().IsMatch(letters[..Encoding.UTF8.GetChars(cell, letters)]))
            {
                return CellText.Of(cell);
            }
        }

        return first > 0 ? "" : null;
    }

    private bool Summarises(string label)
    {
        bool isLabelled = label.Length > 0;
        var columns = Enumerable.Range(0, table.Columns.Count).Where(HasValue);
        var cells = columns.Select(c => (Column: c, Value: table.PeekNumber(c))).ToArray();
        if (cells.Any(c => double.IsNaN(c.Value)) || _row <= (isLabelled ? FewTerms : FewTermsUnlabelled) || !SumRowsAbove())
        {
            return false;
        }

        return (isLabelled && _lastTotal == _row - 1) || Matches(_all) || Matches(_group);

        bool HasValue(int column) => table.ProblemOf(column) is null && !table.IsMissing(column) && table.TextOf(column) != label;

        bool Matches(Sum[] sums)
        {
            int matching = cells.Count(c => sums[c.Column].IsSumOrMean(c.Value));
            var totals = cells.Where(c => sums[c.Column].IsSum(c.Value));
            int terms = totals.Sum(c => Math.Max(0, sums[c.Column].Terms - 1));
            int means = cells.Count(c => !double.IsInteger(c.Value) && sums[c.Column].IsMean(c.Value));

            // Among many candidates, an ordinary value would sooner or later equal a running total of mixed signs.
            bool standsOut = _unlabelledData == 0 || cells.Any(c => Math.Abs(c.Value) > sums[c.Column].Largest);
            return isLabelled
                ? terms >= FewTermsUnlabelled || (matching == cells.Length && (terms >= FewTerms || means > 1))
                : terms >= FewTermsUnlabelled && matching == cells.Length && standsOut;
        }
    }

    /// <summary>Advances the second reader to the current row; false for a pipe, which cannot be read twice.</summary>
    private bool SumRowsAbove()
    {
        if (_behind is null)
        {
            var file = new FileInfo(table.Path);
            bool isFile =
                file.Exists && (file.ResolveLinkTarget(returnFinalTarget: true) ?? file) is FileInfo { Exists: true, Length: > 0 };
            if (!isFile && !Directory.Exists(table.Path))
            {
                return false;
            }

            _behind = TableReader.Open(table.Path, options);
            _all = new Sum[table.Columns.Count];
            _group = new Sum[table.Columns.Count];
        }

        while (_summed < _row - 1 && _behind.Read())
        {
            _summed++;
            for (int i = 0; i < _all.Length && _summed != _lastTotal; i++)
            {
                double value = _behind.PeekNumber(i);
                _all[i] = _all[i].Add(value);
                _group[i] = _group[i].Add(value);
            }
        }

        return true;
    }

    [GeneratedRegex(
        @"\b((sub)?total[es]?|totaal|totalt|sums?|\w*summe|(ins)?gesamt(ergebnis)?|somme|summ?a|razem|итого|合計|合计)\b"
            + "|^(all|overall|Σ|mean|average|avg|median|mittelwert|durchschnitt|moyenne):?$",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex Label();

    /// <summary>A column's running total over its <c>Count</c> values, of which <c>Terms</c> are not zero.</summary>
    private readonly record struct Sum(double Total, double Largest, int Count, int Terms)
    {
        /// <summary>Spreadsheets sum exact values and export rounded ones.</summary>
        private const double Tolerance = 1e-3;

        public Sum Add(double value)
        {
            if (!double.IsFinite(value))
            {
                return this;
            }

            double largest = Math.Max(Largest, Math.Abs(value));
            int terms = value == 0 ? Terms : Terms + 1;
            return new Sum(Total + value, largest, Count + 1, terms);
        }

        public bool IsSumOrMean(double value) => IsSum(value) || IsMean(value);

        public bool IsSum(double value)
        {
            bool standsOut = Math.Abs(value) > Largest || !double.IsInteger(value);
            return IsClose(value, Total) && (standsOut || Terms <= 1);
        }

        public bool IsMean(double value) => IsClose(value, Total / Count) || value == Math.Round(Total / Count, 2);

        private static bool IsClose(double value, double expected) => Math.Abs(value - expected) <= Tolerance * Math.Abs(expected);
    }
}
