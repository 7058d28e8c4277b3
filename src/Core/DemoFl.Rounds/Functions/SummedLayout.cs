namespace DemoFl.Rounds.Functions;

/// <summary>
/// Named arrays that are added over the sites. An integer takes one word, and a float its <see cref="FixedPointWords"/>. One more word
/// after each array of floats counts the sites at which a number of it has lost precision.
/// </summary>
internal sealed class SummedLayout : ResultLayout
{
    private const string ArraysKey = "arrays";

    private readonly Shape[] _arrays;

    private SummedLayout(Shape[] arrays)
    {
        RequireLimits(arrays.Length, arrays.Sum(array => array.Dimensions.Aggregate(1.0, (product, size) => product * size)));
        _arrays = arrays;
        Numbers = arrays.Sum(array => array.Count);
        int floatWords = FixedPointWords.WordsFor(Numbers);
        Words = arrays.Sum(array => array.IsInteger ? array.Count : (array.Count * floatWords) + 1);
    }

    public override bool IsReleased => false;

    public override long Numbers { get; }

    public override int Words { get; }

    public override string Description => Abridged(_arrays.Select(array => array.Description), "; ");

    /// <summary>For each name, the labels of its axes, by which a site's process orders its result.</summary>
    public MapValue Labels
    {
        get
        {
            var labels = new MapValue();
            Array.ForEach(_arrays, array => labels.Items[array.Name] = new ListValue(array.Labels));
            return labels;
        }
    }

    public static SummedLayout Of(CallValue? example)
    {
        var map = example as MapValue ?? throw new InvalidDataException("A summed function returns arrays of numbers by name.");
        return new SummedLayout([.. map.Items.Select(item => ShapeOf(item.Key, item.Value))]);

        static Shape ShapeOf(string name, CallValue? value) =>
            value is ArrayValue { Elements: not string[] } array
                ? new Shape(name, IsInteger: array.Elements is not double[], array.Dimensions, array.Labels)
                : throw new InvalidDataException($"{Quote(name)} is no array of numbers, so it cannot be summed.");
    }

    public static SummedLayout FromValue(MapValue value)
    {
        var arrays = CallValue.As<MapValue>(value[ArraysKey]);
        var shapes = arrays.Items.Select(item => Shape.Parse(item.Key, CallValue.As<MapValue>(item.Value)));
        return new SummedLayout([.. shapes]);
    }

    public override MapValue ToValue()
    {
        var arrays = new MapValue();
        Array.ForEach(_arrays, array => arrays.Items[array.Name] = array.ToValue());
        return new MapValue { [ArraysKey] = arrays };
    }

    public override void Check(CallValue? result, int sites)
    {
        if (result is not MapValue map || !map.Items.Keys.ToHashSet().SetEquals(_arrays.Select(array => array.Name)))
        {
            string names = string.Join(", ", _arrays.Select(array => Quote(array.Name)));
            string[] found = result is MapValue other ? [.. other.Items.Keys] : [];
            throw Mismatch($"the result does not consist of exactly {names}", _arrays.Select(array => array.Name), found);
        }

        var encoding = new FixedPointWords(Numbers, sites);
        foreach (var shape in _arrays)
        {
            if (map[shape.Name] is not ArrayValue { Elements: not string[] } array)
            {
                throw new CallFaultException(CallFault.BadResult, $"{Quote(shape.Name)} is no array of numbers");
            }

            CheckShape(shape, array);
            CheckNumbers(shape, array.Elements, encoding);
        }
    }

    public override void Write(CallValue result, int sites, int place, Span<long> vector)
    {
        var encoding = new FixedPointWords(Numbers, sites);
        int at = 0;
        foreach (var shape in _arrays)
        {
            var elements = ((ArrayValue)((MapValue)result)[shape.Name]!).Elements;
            if (shape.IsInteger)
            {
                for (int i = 0; i < elements.Length; i++, at++)
                {
                    vector[at] = elements is long[] integers ? integers[i] : (long)NumberAt(elements, i);
                }

                continue;
            }

            bool hasLostPrecision = false;
            for (int i = 0; i < elements.Length; i++, at += encoding.Words)
            {
                hasLostPrecision |= encoding.Write(NumberAt(elements, i), vector.Slice(at, encoding.Words));
            }

            vector[at] = hasLostPrecision ? 1 : 0;
            at++;
        }
    }

    public override CallTotal Read(ReadOnlySpan<long> sum, IReadOnlyList<string> sites)
    {
        var encoding = new FixedPointWords(Numbers, sites.Count);
        var totals = new MapValue();
        var imprecise = new List<string>();
        foreach (var shape in _arrays)
        {
            if (shape.IsInteger)
            {
                totals.Items[shape.Name] = new ArrayValue(sum[..shape.Count].ToArray(), shape.Dimensions, shape.Labels);
                sum = sum[shape.Count..];
                continue;
            }

            double[] floats = new double[shape.Count];
            for (int i = 0; i < floats.Length; i++)
            {
                floats[i] = encoding.Read(sum.Slice(i * encoding.Words, encoding.Words));
            }

            sum = sum[(floats.Length * encoding.Words)..];
            if (sum[0] != 0 && Array.Exists(floats, total => Math.Abs(total) < sites.Count * encoding.PreciseFrom))
            {
                imprecise.Add(shape.Name);
            }

            totals.Items[shape.Name] = new ArrayValue(floats, shape.Dimensions, shape.Labels);
            sum = sum[1..];
        }

        return new CallTotal(totals, imprecise);
    }

    /// <summary>A function that returns one bare value gives it the empty name.</summary>
    public static string Quote(string name) => name is "" ? "the value" : $"'{name}'";

    private static double NumberAt(Array elements, int index) =>
        elements switch
        {
            double[] floats => floats[index],
            long[] integers => integers[index],
            _ => ((bool[])elements)[index] ? 1 : 0,
        };

    private static void CheckShape(Shape shape, ArrayValue array)
    {
        // R has no numbers without a dimension, so a single unlabelled number fits any shape of one.
        bool areBothSingle = shape.Count == 1 && array.Elements.Length == 1;
        if (areBothSingle && array.Labels.Concat(shape.Labels).All(labels => labels is null))
        {
            return;
        }

        bool hasShape = array.Dimensions.SequenceEqual(shape.Dimensions);
        foreach (var (axis, (expected, found)) in shape.Labels.Zip(array.Labels).Index())
        {
            // An axis without any labels is better described by its length.
            bool areBothLabelled = expected is not null && found is not null;
            if (areBothLabelled ? !TextsOf(expected).SequenceEqual(TextsOf(found)) : hasShape && expected != found)
            {
                throw Mismatch($"{Quote(shape.Name)} has other labels than expected along axis {axis}", TextsOf(expected), TextsOf(found));
            }
        }

        if (!hasShape)
        {
            string shapes = $"({string.Join(", ", array.Dimensions)}) instead of ({string.Join(", ", shape.Dimensions)})";
            throw new CallFaultException(CallFault.Layout, $"{Quote(shape.Name)} has the shape {shapes}");
        }
    }

    private static IEnumerable<string?> TextsOf(ArrayValue? labels) =>
        labels is null ? [] : Enumerable.Range(0, labels.Elements.Length).Select(labels.TextAt);

    private static void CheckNumbers(Shape shape, Array elements, FixedPointWords encoding)
    {
        double limit = shape.IsInteger ? encoding.IntegerLimit : encoding.Limit;
        for (int i = 0; i < elements.Length; i++)
        {
            double number = NumberAt(elements, i);
            if (!double.IsFinite(number))
            {
                throw new CallFaultException(CallFault.NotFinite, $"{Quote(shape.Name)} has NaN or an infinite number");
            }

            if (Math.Abs(number) >= limit)
            {
                throw new CallFaultException(CallFault.Overflow, $"{Quote(shape.Name)} has a number of magnitude {limit:0.0e0} or more");
            }

            if (shape.IsInteger && !double.IsInteger(number))
            {
                throw new CallFaultException(CallFault.NotInteger, $"{Quote(shape.Name)} has a fraction, but integers are expected");
            }
        }
    }

    private sealed record Shape(string Name, bool IsInteger, int[] Dimensions, ArrayValue?[] Labels)
    {
        public int Count => Dimensions.Aggregate(1, (product, size) => product * size);

        public string Description
        {
            get
            {
                string size = Dimensions is [] ? "one number" : $"{string.Join(" x ", Dimensions)} numbers";
                var axes = Labels.OfType<ArrayValue>().Select(labels => $" labelled {Abridged(TextsOf(labels))}");
                return $"{Quote(Name)} has {size}{string.Join(" and", axes)}";
            }
        }

        public static Shape Parse(string name, MapValue value)
        {
            if (value["dimensions"] is not ArrayValue { Elements: long[] sizes } || !AreValid(sizes))
            {
                throw Malformed();
            }

            var axes = value.List("labels");
            if (axes.Count != sizes.Length || !axes.Zip(sizes).All(axis => Fits(axis.First, axis.Second)))
            {
                throw Malformed();
            }

            int[] dimensions = Array.ConvertAll(sizes, size => (int)size);
            bool isInteger = value.Integer("isInteger", max: 1) == 1;
            return new Shape(name, isInteger, dimensions, [.. axes.Cast<ArrayValue?>()]);

            static bool AreValid(long[] sizes) => sizes.Length <= ArrayValue.MaxRank && sizes.All(size => size is >= 0 and <= MaxNumbers);

            static bool Fits(CallValue? labels, long size) =>
                labels is null || (labels is ArrayValue { Dimensions: [var count], Labels: [null] } && count == size);

            static InvalidDataException Malformed() => new InvalidDataException("The layout of an array is malformed.");
        }

        public MapValue ToValue() =>
            new()
            {
                ["isInteger"] = ArrayValue.Of(IsInteger ? 1L : 0L),
                ["dimensions"] = ArrayValue.Vector(Array.ConvertAll(Dimensions, size => (long)size)),
                ["labels"] = new ListValue(Labels),
            };
    }
}
