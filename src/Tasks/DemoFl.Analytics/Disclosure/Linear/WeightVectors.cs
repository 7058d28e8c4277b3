using System.Collections;
using System.Collections.Immutable;
using System.Numerics;
using System.Text;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Disclosure;

/// <summary>A weight vector's use by a question.</summary>
/// <param name="Question">The question's index; -1 for an unrelated one.</param>
/// <param name="Set">Numbers the sets of all questions; null for group means, which the test within a question does not see.</param>
/// <param name="Vector">The vector's index.</param>
/// <param name="Column">The file's column that it is applied to.</param>
/// <param name="IsSample">See <see cref="WeightSet.IsSample"/>.</param>
internal readonly record struct WeightUse(int Question, int? Set, int Vector, string Column, bool IsSample)
{
    /// <summary>The vector's definition. Two vectors that are equal here can differ at another site.</summary>
    public required VectorDefinition Definition { get; init; }
}

/// <summary>A vector as all sites describe it.</summary>
/// <param name="Rows">The schema and the conditions that select its rows.</param>
/// <param name="Factors">Its variables and their categories; empty for the indicator of all those rows.</param>
internal sealed record VectorDefinition(string Rows, string[] Factors)
{
    public string Text => field ??= $"{Rows}\n{string.Join('\n', Factors.Order(StringComparer.Ordinal))}";
}

/// <summary>
/// The weight vectors of several questions over a site's rows, recomputed from their definitions. Equal ones are kept once.
/// </summary>
internal sealed class WeightVectors
{
    private readonly int _rows;
    private readonly OrderedDictionary<Hash256, BitArray> _masks = [];
    private readonly OrderedDictionary<string, Func<int, double>> _variables = [];
    private readonly OrderedDictionary<string, (int Mask, Factor[] Factors)> _vectors = [];
    private readonly Dictionary<string, BitArray> _conditions = [];
    private readonly Dictionary<int, BitArray> _indicators = [];
    private readonly Dictionary<int, ulong> _digests = [];
    private readonly Dictionary<int, ulong> _variableDigests = [];

    /// <summary>The first question of each vector.</summary>
    private readonly List<int> _firstQuestions = [];

    /// <param name="questions">The questions.</param>
    /// <param name="rows">The site's number of rows.</param>
    /// <param name="read">The values by field, given a schema and the fields needed; null for a field that cannot be read.</param>
    /// <param name="unrelated">Earlier questions about other columns, which only keep a known <see cref="VectorSpan"/> usable.</param>
    public WeightVectors(
        IReadOnlyList<QuestionWeights> questions,
        int rows,
        Func<TableSchema, ImmutableArray<int>, Func<int, double[]?>> read,
        QuestionWeights[]? unrelated = null
    )
    {
        _rows = rows;
        int sets = 0;
        var indexed = questions.Index().Concat((unrelated ?? []).Select(question => (Index: -1, Item: question)));
        foreach (var ofSchema in indexed.GroupBy(question => question.Item.Schema))
        {
            string id = Ask.IdOf(ofSchema.Key);
            var schema = TableSchema.Parse(Encoding.UTF8.GetBytes(ofSchema.Key));
            var columnOf = read(schema, [.. ofSchema.SelectMany(question => question.Item.Columns.Keys).Distinct().Order()]);
            var sources = ofSchema.Select(question => question.Item.Derive ?? "").Distinct().ToDictionary(text => text, SourceOf);
            foreach (var (index, question) in ofSchema)
            {
                if (question.Columns.Keys.Any(field => columnOf(field) is null))
                {
                    IsComplete = false;
                    continue;
                }

                foreach (var set in question.Sets)
                {
                    AddUses(sources[question.Derive ?? ""], question, index, set, setIndex: sets++);
                }
            }

            Source SourceOf(string definitions) => new(id, schema, definitions, columnOf!);
        }
    }

    /// <summary>Whether the columns of every question could be read.</summary>
    public bool IsComplete { get; } = true;

    public List<WeightUse> Uses { get; } = [];

    public int Count => _vectors.Count;

    /// <summary>Whether a vector has only zeros and ones.</summary>
    public bool IsIndicator(int vector) => Array.TrueForAll(_vectors.GetAt(vector).Value.Factors, factor => factor.Holds is not null);

    /// <summary>Whether a vector is the indicator of all rows of a set.</summary>
    public bool IsWhole(int vector) => _vectors.GetAt(vector).Value.Factors is [];

    /// <summary>The rows of each category and cell, whose numbers the questions reveal.</summary>
    public IEnumerable<int[]> Groups()
    {
        var indicators = Enumerable.Range(0, Count).Where(vector => IsIndicator(vector) && !IsWhole(vector));
        return indicators.Select(RowsOf).Select(rows => Enumerable.Range(0, _rows).Where(rows.Get).ToArray());
    }

    /// <summary>The rows in which two indicators differ.</summary>
    public IEnumerable<int> RowsBetween(int one, int other)
    {
        var differs = new BitArray(RowsOf(one)).Xor(RowsOf(other));
        return Enumerable.Range(0, _rows).Where(differs.Get);
    }

    /// <summary>The rows that two indicators share.</summary>
    public IEnumerable<int> RowsInBoth(int one, int other)
    {
        var shared = new BitArray(RowsOf(one)).And(RowsOf(other));
        return Enumerable.Range(0, _rows).Where(shared.Get);
    }

    /// <summary>The vectors of the questions before an index.</summary>
    public IEnumerable<int> OfQuestionsBefore(int question) => Enumerable.Range(0, Count).Where(i => _firstQuestions[i] < question);

    /// <summary>A digest of a vector's values.</summary>
    public ulong DigestOf(int vector)
    {
        if (!_digests.TryGetValue(vector, out ulong digest))
        {
            var (mask, factors) = _vectors.GetAt(vector).Value;
            digest = BitConverter.ToUInt64(_masks.GetAt(mask).Key.ToArray()) + (ulong)_rows;
            foreach (var factor in factors)
            {
                digest += Digest(DigestOfVariable(factor.Variable), [factor.Centre, .. factor.Holds ?? []]);
            }

            _digests[vector] = digest;
        }

        return digest;
    }

    /// <summary>Some of the vectors as columns.</summary>
    public RowMatrix ToMatrix(int[] vectors, CancellationToken cancellation)
    {
        double[][] masks = Buffers(_masks.Count);
        double[][] values = Buffers(_variables.Count);
        double[][] block = Buffers(vectors.Length);
        return new RowMatrix(_rows, vectors.Length, BlockAt, cancellation);

        static double[][] Buffers(int count)
        {
            var buffers = Enumerable.Range(0, count).Select(_ => new double[RowMatrix.Block]);
            return [.. buffers];
        }

        double[][] BlockAt(int first)
        {
            int count = Math.Min(RowMatrix.Block, _rows - first);
            foreach (var (mask, buffer) in _masks.Values.Zip(masks))
            {
                for (int row = 0; row < buffer.Length; row++)
                {
                    buffer[row] = row < count && mask[first + row] ? 1 : 0;
                }
            }

            foreach (var (valueAt, buffer) in _variables.Values.Zip(values))
            {
                for (int row = 0; row < count; row++)
                {
                    buffer[row] = valueAt(first + row) is var value and not double.NaN ? value : 0;
                }
            }

            foreach (var (vector, column) in vectors.Zip(block))
            {
                var (mask, factors) = _vectors.GetAt(vector).Value;
                masks[mask].CopyTo(column, 0);
                foreach (var factor in factors)
                {
                    factor.Multiply(column, values[factor.Variable]);
                }
            }

            return block;
        }
    }

    private static ulong Digest(ulong seed, IEnumerable<double> values) =>
        values.Aggregate(seed, (digest, value) => Mixing.Of(digest ^ OwnerTable.HashOf(value, levels: null)));

    private ulong DigestOfVariable(int variable)
    {
        if (!_variableDigests.TryGetValue(variable, out ulong digest))
        {
            digest = Digest((ulong)_rows, Enumerable.Range(0, _rows).Select(_variables.GetAt(variable).Value));
            _variableDigests[variable] = digest;
        }

        return digest;
    }

    private void AddUses(Source source, QuestionWeights question, int questionIndex, WeightSet set, int setIndex)
    {
        foreach (var (vector, definition, fields, isMean) in Add(source, question.Where, set))
        {
            if (vector == _firstQuestions.Count)
            {
                _firstQuestions.Add(questionIndex);
            }

            _firstQuestions[vector] = Math.Min(_firstQuestions[vector], questionIndex);
            foreach (int field in set.Values)
            {
                if (!fields.Contains(field))
                {
                    string column = question.Columns[field];
                    Uses.Add(new(questionIndex, isMean ? null : setIndex, vector, column, set.IsSample) { Definition = definition });
                }
            }
        }
    }

    private IEnumerable<(int Index, VectorDefinition Text, int[] Fields, bool IsMean)> Add(Source source, string? where, WeightSet set)
    {
        var complete = set.Complete.Order(StringComparer.Ordinal);
        string[] conditions = [source.Id, source.Derive, where ?? "", .. complete, "", .. set.NonZero ?? []];
        string rows = $"{string.Join('\0', conditions)}\0{string.Join(',', set.Dropped)}";
        if (!source.Masks.TryGetValue(rows, out int mask))
        {
            mask = MaskOf(source, where, set);
            source.Masks[rows] = mask;
        }

        var keys = set.Groups?.Keys.Select(text => OwnerTable.ReaderOf(source.Scope.BindGroup(text), source.ColumnOf));
        var means = set.Groups is { } groups ? new GroupMeans(keys!, _masks.GetAt(mask).Value, groups.BySize) : null;
        foreach (var term in set.Terms.Prepend([]))
        {
            var bound = Array.ConvertAll(term, variable => VariableOf(source, variable, isAlone: term.Length == 1));
            IEnumerable<Factor[]> products =
            [
                [],
            ];
            foreach (var variable in bound)
            {
                products = products.SelectMany(_ => variable.Factors, (before, next) => (Factor[])[.. before, next]);
            }

            int[] fields = [.. bound.SelectMany(variable => variable.Fields)];
            foreach (var factors in products.Take(LinearTest.MaxVectors + 1))
            {
                int index = IndexOf(mask, factors);
                var definition = new VectorDefinition(rows, Array.ConvertAll(factors, factor => factor.Definition));
                yield return (index, definition, fields, false);
                foreach (var (size, meanAt) in means?.Of(row => ProductAt(factors, row)) ?? [])
                {
                    _variables.TryAdd($"{source.Id} {index} {size} {string.Join(',', set.Groups!.Keys)}", meanAt, out int variable);
                    yield return (IndexOf(mask, [new Factor(variable, null, 0)]), definition, fields, true);
                }
            }
        }
    }

    /// <summary>Most questions repeat the variables of earlier ones, so each is bound once.</summary>
    private Variable VariableOf(Source source, WeightVariable variable, bool isAlone)
    {
        var key = (variable.Expression, variable.Codes is { } codes ? string.Join(',', codes) : null, variable.Part, isAlone);
        if (!source.Variables.TryGetValue(key, out var known))
        {
            var expression = source.Scope.Bind(variable.Expression);
            var factors = FactorsOf(source, variable, expression, isAlone).Select(Defined);
            known = new Variable([.. expression.Fields], [.. factors]);
            source.Variables[key] = known;
        }

        return known;

        Factor Defined(Factor factor) => factor with { Definition = $"{variable.Expression} {variable.Part} {factor.Categories}" };
    }

    /// <summary>The rows of an indicator. No caller may change them.</summary>
    public BitArray RowsOf(int indicator)
    {
        if (!_indicators.TryGetValue(indicator, out var rows))
        {
            var (mask, factors) = _vectors.GetAt(indicator).Value;
            rows = new BitArray(_masks.GetAt(mask).Value);
            foreach (var factor in factors)
            {
                var valueAt = _variables.GetAt(factor.Variable).Value;
                for (int row = 0; row < _rows; row++)
                {
                    rows[row] = rows[row] && factor.Of(valueAt(row) is var value and not double.NaN ? value : 0) == 1;
                }
            }

            _indicators[indicator] = rows;
        }

        return rows;
    }

    private int IndexOf(int mask, Factor[] factors)
    {
        string key = $"{mask} {string.Join(' ', factors.Select(f => f.Key).Order(StringComparer.Ordinal))}";
        _vectors.TryAdd(key, (mask, factors), out int index);
        return index;
    }

    private double ProductAt(Factor[] factors, int row) =>
        factors.Aggregate(1.0, (product, factor) => product * factor.Of(_variables.GetAt(factor.Variable).Value(row)));

    /// <summary>
    /// An indicator for each category that the site has, or else the number. Centring a main effect leaves the span as it is.
    /// </summary>
    private IEnumerable<Factor> FactorsOf(Source source, WeightVariable variable, RowExpression expression, bool isAlone)
    {
        var valueAt = OwnerTable.ReaderOf(expression, source.ColumnOf);
        int levels = variable.Part is { } part ? DateLevels.Of(part).Length : expression.Levels.Length;
        _variables.TryAdd(
            $"{source.Id} {expression.Key} {variable.Part}",
            variable.Part is { } placed ? row => valueAt(row) is var day and not double.NaN ? DateLevels.PlaceOf(placed, day) : 0 : valueAt,
            out int index
        );
        var known = Enumerable.Range(0, _rows).Select(valueAt).Where(value => !double.IsNaN(value));
        if (levels == 0)
        {
            return [new Factor(index, null, isAlone ? known.Take(RowMatrix.Block).DefaultIfEmpty().Average() : 0)];
        }

        int[] codes = variable.Codes ?? [.. Enumerable.Range(0, levels)];
        var present = levels > ExpressionFunctions.MaxIntervals ? known.Select(level => codes[(int)level]) : codes;
        return present.Distinct().Where(code => code >= 0).Select(IndicatorOf);

        Factor IndicatorOf(int code) => new(index, Array.ConvertAll(codes, other => other == code ? 1.0 : 0), 0);
    }

    private int MaskOf(Source source, string? where, WeightSet set)
    {
        var mask = new BitArray(_rows, true);
        var conditions = set.Complete.Select(text => (Text: text, IsFilter: false));
        var filters = (set.NonZero ?? []).Append(where).OfType<string>();
        conditions = conditions.Concat(filters.Select(text => (text, true)));

        foreach (var (text, isFilter) in conditions)
        {
            var expression = source.Scope.BindGroup(text);
            string key = $"{source.Id} {isFilter} {expression.Key}";
            if (!_conditions.TryGetValue(key, out var holds))
            {
                var valueAt = OwnerTable.ReaderOf(expression, source.ColumnOf);
                holds = new BitArray(_rows);
                _conditions[key] = holds;
                for (int row = 0; row < _rows; row++)
                {
                    holds[row] = isFilter ? Math.Abs(valueAt(row)) > 0 : !double.IsNaN(valueAt(row));
                }
            }

            mask.And(holds);
        }

        Array.ForEach(Array.FindAll(set.Dropped, row => row < _rows), row => mask[row] = false);
        byte[] bits = new byte[(_rows + 7) / 8];
        mask.CopyTo(bits, 0);
        _masks.TryAdd(Hash256.Of(bits), mask, out int index);
        return index;
    }

    /// <summary>A schema with derived columns, and the masks and variables that have been bound in it.</summary>
    private sealed record Source(string Id, TableSchema Schema, string Derive, Func<int, double[]> ColumnOf)
    {
        public ExpressionScope Scope => field ??= NewScope();

        public Dictionary<string, int> Masks { get; } = [];

        public Dictionary<(string Text, string? Codes, DatePart? Part, bool IsAlone), Variable> Variables { get; } = [];

        private ExpressionScope NewScope()
        {
            var scope = new ExpressionScope(Schema);
            if (Derive is not "")
            {
                scope.Define(Derive);
            }

            return scope;
        }
    }

    private sealed record Variable(int[] Fields, Factor[] Factors);

    /// <summary>A variable less its centre, or else the indicator of the categories for which <paramref name="Holds"/> is 1.</summary>
    private sealed record Factor(int Variable, double[]? Holds, double Centre)
    {
        public string Categories => string.Concat(Holds ?? []);

        public string Key => field ??= $"{Variable}:{Centre}:{Categories}";

        public string Definition { get; init; } = "";

        public double Of(double value) => Holds is null ? value - Centre : Holds[(int)value];

        public void Multiply(double[] column, double[] values)
        {
            int row = 0;
            for (; Holds is null && row < column.Length; row += Vector<double>.Count)
            {
                var centred = new Vector<double>(values, row) - new Vector<double>(Centre);
                var product = new Vector<double>(column, row) * centred;
                product.CopyTo(column, row);
            }

            for (; row < column.Length; row++)
            {
                column[row] *= Of(values[row]);
            }
        }
    }
}
