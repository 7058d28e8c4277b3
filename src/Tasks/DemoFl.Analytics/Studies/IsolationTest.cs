using DemoFl.Analytics.Disclosure;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The linear test within one question at level strict, on the pooled rows: no row is isolated by the question's own columns, and no two of
/// them differ in only a few rows. A question that fails needs every owner's approval.
/// </summary>
internal static class IsolationTest
{
    /// <summary>The rows in both of two indicators share the word of their differences, above these bits.</summary>
    private const int DifferenceBits = 32;

    private const long IsUniquePair = 2;

    /// <param name="study">The question.</param>
    /// <param name="design">The columns whose span must isolate no row. A constant is added.</param>
    /// <param name="others">Further columns. They may isolate a row nearly, as an outlier in an outcome does, but not exactly.</param>
    /// <param name="strata">The groups that have intercepts of their own, if any.</param>
    /// <param name="crossedApartFrom">The outcome, if no row may be alone in a pair of the other indicators; otherwise null.</param>
    public static async Task RequireAsync(
        Study study,
        RowExpression[] design,
        IEnumerable<RowExpression> others,
        SiteStrata? strata = null,
        RowExpression? crossedApartFrom = null
    )
    {
        RowExpression[] paired = [.. design.Concat(others).Where(column => !column.Fields.IsEmpty).DistinctBy(column => column.Key)];
        if (!study.IsStrict || paired.Length < 2)
        {
            return;
        }

        (RowExpression A, RowExpression B)[] pairs = [.. Pairs(paired)];
        design = [RowExpression.One, .. design.Where(column => !column.Fields.IsEmpty)];

        // The indicators come first, because the cross products of all columns would show an isolated row's other values.
        (RowExpression[] Columns, double Limit)[] spans =
        [
            (Array.FindAll(design, column => column.Fields.IsEmpty || column.IsIndicator), Projection.MaxLeverage),
            (design, Projection.MaxLeverage),
            ([.. design.UnionBy(paired.Where(column => !column.IsIndicator), column => column.Key)], Projection.Exact),
        ];
        spans = [.. spans.DistinctBy(span => span.Columns.Length).Where(span => span.Columns.Length > 1)];
        var indicators = paired.Where(column => column.IsIndicator && column.Key != crossedApartFrom?.Key);
        HashSet<string> crossed = crossedApartFrom is null ? [] : [.. indicators.Select(column => column.Key)];
        List<double> flags = [];
        foreach (var chunk in pairs.Chunk((study.Sums.MaxWords - 1) / 2))
        {
            int local = flags is [] ? 1 : 0;
            var round = new StudyRound.Counts(local + (2 * chunk.Length), IsExact: true, rows =>
                [
                    .. Enumerable
                        .Range(0, local)
                        .Select(_ => Array.Exists(spans, span => IsolatesLocally(rows, span.Columns, span.Limit, strata)) ? 1L : 0),
                    .. chunk.SelectMany(pair => WordsOf(rows, pair.A, pair.B)),
                ]
            )
            {
                Redact = counts => [.. counts.Select(Verdict)],
            };
            flags.AddRange(await study.Sums.AskAsync(round));

            // The local word counts the sites that isolate a row, and the others count the rows in which a pair differs.
            long Verdict(long sum, int word)
            {
                long count = sum & ((1L << DifferenceBits) - 1);
                if (count > 0 && (word < local || count < study.MinRows))
                {
                    return 1;
                }

                return sum >> DifferenceBits == 1 ? IsUniquePair : 0;
            }
        }

        string person = study.Counts.HasRepeats ? "person" : "row";
        if (flags.IndexOf(1, 1) is > 0 and int close && pairs[(close - 1) / 2] is var (first, second))
        {
            await study.Sums.RequireApprovalAsync(
                $"'{first.Name}' and '{second.Name}' are so alike that their sums would expose a few {person}s; leave one out"
            );
        }
        else if (flags[0] == 1 && await IsolatesPooledAsync(study, spans, strata))
        {
            await study.Sums.RequireApprovalAsync(
                $"the question's columns single out a {person}, whose values the sums would expose; use fewer of them, or "
                    + "transform one with an outlier"
            );
        }
        else if (flags.Contains(IsUniquePair))
        {
            await study.Sums.RequireApprovalAsync(
                $"one {person} alone has a pair of its categories, and the sums could expose their values; merge categories, or use fewer"
            );
        }

        long[] WordsOf(StudyRows rows, RowExpression a, RowExpression b)
        {
            long[] words = Differences(rows, a, b, study.MinRows);
            if (crossed.Contains(a.Key) && crossed.Contains(b.Key))
            {
                var inOne = rows.ReaderOf(a);
                var inOther = rows.ReaderOf(b);
                long inBoth = rows.CountUnits(row => inOne(row) == 1 && inOther(row) == 1, limit: 2);
                words[0] += inBoth << DifferenceBits;
            }

            return words;
        }
    }

    private static IEnumerable<(RowExpression Earlier, RowExpression Later)> Pairs(RowExpression[] columns)
    {
        for (int later = 1; later < columns.Length; later++)
        {
            for (int earlier = 0; earlier < later; earlier++)
            {
                yield return (columns[earlier], columns[later]);
            }
        }
    }

    /// <summary>The rows in which two columns differ, and those in which one is not the other's complement. Counting stops at m.</summary>
    private static long[] Differences(StudyRows rows, RowExpression a, RowExpression b, int minRows)
    {
        var x = rows.ReaderOf(a);
        var y = rows.ReaderOf(b);
        long unequal = rows.CountUnits(row => x(row) != y(row), minRows);
        long notComplementary = rows.CountUnits(row => x(row) + y(row) != 1, minRows);
        return [unequal, notComplementary];
    }

    /// <summary>Other sites' rows only lower a leverage. If no site finds a row among its own, no cross product needs to leave.</summary>
    private static bool IsolatesLocally(StudyRows rows, RowExpression[] design, double limit, SiteStrata? strata)
    {
        var basis = new ColumnBasis(design, _ => true);
        RowMatrix matrix;
        double[][] gram;
        do
        {
            matrix = MatrixOf(rows, basis, strata);
            gram = matrix.Gram();
        } while (basis.Refine(gram));
        return Isolates(rows, matrix, new Projection(gram), limit);
    }

    private static bool Isolates(StudyRows rows, RowMatrix matrix, Projection projection, double limit) =>
        matrix.IsolatedBy(projection, rows.Persons?.PersonOf).Any(person => projection.Isolates(person.Values, limit));

    private static async Task<bool> IsolatesPooledAsync(Study study, (RowExpression[] Columns, double Limit)[] spans, SiteStrata? strata)
    {
        foreach (var (columns, limit) in spans)
        {
            var basis = new ColumnBasis(columns, _ => true);
            double[][] gram;
            do
            {
                int width = basis.Columns.Length;
                int triangle = width * (width + 1) / 2;
                double[] sums = await study.Sums.SumAsync(triangle, rows => [.. LowerTriangle(MatrixOf(rows, basis, strata).Gram())]);
                gram = new LikelihoodSums(width, [.. new double[1 + width], .. sums]).Information;
            } while (basis.Refine(gram));
            var found = new StudyRound.Counts(1, IsExact: true, rows =>
                [Isolates(rows, MatrixOf(rows, basis, strata), new Projection(gram), limit) ? 1 : 0]
            )
            {
                Redact = count => [Math.Sign(count[0])],
            };
            if (await study.Sums.AskAsync(found) is [1])
            {
                return true;
            }
        }

        return false;
    }

    private static IEnumerable<double> LowerTriangle(double[][] matrix) => matrix.SelectMany((row, i) => row.Take(i + 1));

    private static RowMatrix MatrixOf(StudyRows rows, ColumnBasis basis, SiteStrata? strata)
    {
        var columns = Array.ConvertAll(basis.Columns, rows.ColumnOf);
        if (strata?.Of(rows) is { } groups)
        {
            // The first column is the constant.
            columns = [.. columns.Take(1), .. groups.Centred([.. columns.Skip(1)], rows[RowExpression.One])];
        }

        double[][] block = BlockProducts.Matrix(columns.Length, RowMatrix.Block);
        return new RowMatrix(rows.Count, columns.Length, BlockAt, rows.Cancellation);

        double[][] BlockAt(int first)
        {
            int count = Math.Min(RowMatrix.Block, rows.Count - first);
            for (int i = 0; i < columns.Length; i++)
            {
                columns[i].CopyTo(first, block[i].AsSpan(0, count));
                block[i].AsSpan(count).Clear();
            }

            return basis.Of(block);
        }
    }
}
