using DemoFl.Storage;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Examples in memory with their answers: features row-major [Count x Input.Length], each example channel-major (channels, height, width), and one
/// label in 0 to Classes - 1 per example, or in regression one number. Immutable by contract (the arrays are not copied) and safe to share between threads.
/// </summary>
internal sealed class Dataset
{
    /// <summary>The most feature values of a set that lies in one array, as images do (2 GiB).</summary>
    public const int MaxValues = 1 << 29;

    /// <summary>The most feature values of a table, which lies in blocks (64 GiB); a machine's memory ends before.</summary>
    public const long MaxTableValues = 1L << 34;

    /// <summary>The most classes.</summary>
    public const int MaxClasses = 65_536;

    /// <summary>Every feature of a blank row, which differentially private training counts but does not learn from.</summary>
    internal const float Blank = float.PositiveInfinity;

    private readonly Lazy<FeatureRows> _features;
    private readonly int[]? _order;
    private readonly int[] _labels;
    private readonly float[]? _targets;
    private readonly Dataset? _unscaled;
    private readonly bool _isScaled;

    /// <summary>Takes the arrays over; they must not change any more.</summary>
    /// <exception cref="ArgumentException">The lengths do not fit together, a label is out of range or a feature is not finite.</exception>
    public Dataset(InputShape input, int classes, float[] features, int[] labels)
    {
        if (input.Channels < 1 || input.Height < 1 || input.Width < 1)
            throw new ArgumentException($"An input of {input} has no features.", nameof(input)).DueToInput();
        if (classes is < 1 or > MaxClasses)
            throw new ArgumentException($"There are {classes} classes, allowed are 1 to {MaxClasses}.", nameof(classes)).DueToInput();
        if (features.LongLength != (long)labels.Length * input.Length)
        {
            throw new ArgumentException(
                $"{labels.Length} examples of {input} need {(long)labels.Length * input.Length} "
                + $"features, not {features.Length}.", nameof(features));
        }

        var bad = Array.FindIndex(labels, label => label < 0 || label >= classes);
        if (bad >= 0)
            throw new ArgumentException($"Example {bad} has label {labels[bad]}, labels go from 0 to {classes - 1}.", nameof(labels))
                .DueToInput();
        bad = Array.FindIndex(features, value => !float.IsFinite(value));
        if (bad >= 0)
            throw new ArgumentException(
                $"Feature {bad % input.Length} of example {bad / input.Length} is not a finite number.", nameof(features)).DueToInput();

        Input = input;
        Classes = classes;
        _features = new Lazy<FeatureRows>(new FeatureRows(input.Length, features));
        _labels = labels;
    }

    /// <summary>Likewise for regression: one number per example.</summary>
    /// <exception cref="ArgumentException">The lengths do not fit together, or a feature or a target is not finite.</exception>
    public Dataset(InputShape input, float[] features, float[] targets)
        : this(input, 1, features, new int[targets.Length])
    {
        var bad = Array.FindIndex(targets, target => !float.IsFinite(target));
        if (bad >= 0) throw new ArgumentException($"The target of example {bad} is not a finite number.", nameof(targets)).DueToInput();
        _targets = targets;
    }

    /// <summary>The examples of a table, whose reader has looked at each number and label. A feature is NaN where a value is missing.</summary>
    internal Dataset(FeatureRows features, int[] labels, int classes, TableNames names) =>
        (Input, Classes, _features, _labels, Names) = (new InputShape(1, 1, names.Features.Count), classes, new Lazy<FeatureRows>(features), labels, names);

    /// <summary>Likewise for regression.</summary>
    internal Dataset(FeatureRows features, float[] targets, TableNames names)
        : this(features, new int[targets.Length], 1, names) => _targets = targets;

    private Dataset(Dataset other, Lazy<FeatureRows> features, int[]? order, int[] labels, float[]? targets)
    {
        (Input, Classes, Names, _features, _order, _labels, _targets) = (other.Input, other.Classes, other.Names, features, order, labels, targets);
        Persons = other.Persons;
    }

    private Dataset(Dataset scaled, Dataset? unscaled)
        : this(scaled, scaled._features, scaled._order, scaled._labels, scaled._targets) => (_isScaled, _unscaled) = (true, unscaled);

    /// <summary>
    /// The same examples as their file has them, where a reader has brought the columns to one scale unasked; null where its owner asked for that;
    /// else this set. What a federation standardizes must come as it is: parties that scale by themselves scale each to something else.
    /// </summary>
    public Dataset? Unscaled => _isScaled ? _unscaled : this;

    /// <summary>What the examples' table calls their columns and classes; null for a set that is no table.</summary>
    public TableNames? Names { get; }

    /// <summary>By what a reader has scaled the columns; null where it has not.</summary>
    internal TableScales? Scales { get; private init; }

    /// <summary>The person of each example; null if each is a different person.</summary>
    internal Persons? Persons { get; init; }

    internal int PersonCount => Persons?.Count ?? Count;

    /// <summary>The shape of one example.</summary>
    public InputShape Input { get; }

    /// <summary>The number of classes, whether or not every class occurs; 1 in regression.</summary>
    public int Classes { get; }

    /// <summary>Whether a number is asked for and not a class.</summary>
    public bool IsRegression => _targets is not null;

    /// <summary>The number of examples.</summary>
    public int Count => _labels.Length;

    /// <summary>The labels of all examples; zeros in regression.</summary>
    public ReadOnlySpan<int> Labels => _labels;

    /// <summary>The features of example <paramref name="index"/>, Input.Length values.</summary>
    public ReadOnlySpan<float> FeaturesOf(int index) => _features.Value[RowOf(index)];

    /// <summary>The label of example <paramref name="index"/>; 0 in regression.</summary>
    public int LabelOf(int index) => _labels[index];

    /// <summary>The number that is asked for in example <paramref name="index"/>; its label where there are classes.</summary>
    public float TargetOf(int index) => _targets is null ? _labels[index] : _targets[index];

    /// <summary>A copy of the examples with these indices, in this order.</summary>
    public Dataset Subset(ReadOnlySpan<int> indices)
    {
        var features = (long)indices.Length * Input.Length <= MaxValues ? new FeatureRows(Input.Length, new float[indices.Length * Input.Length]) : new FeatureRows(Input.Length);
        for (var i = 0; i < indices.Length; i++) FeaturesOf(indices[i]).CopyTo(features.Add(i));
        var subset = new Dataset(this, new Lazy<FeatureRows>(features), null, Taken(_labels, indices), TargetsOf(indices))
        {
            Persons = Persons?.Among(indices.ToArray()),
        };
        return _isScaled ? subset.ScaledFrom(_unscaled?.Subset(indices), Scales) : subset;
    }

    /// <summary>Likewise without a copy: all the examples stay in memory as long as these.</summary>
    internal Dataset View(int[] indices) =>
        new(this, _features, _order is null ? indices : Array.ConvertAll(indices, i => _order[i]), Taken(_labels, indices), TargetsOf(indices))
        {
            Persons = Persons?.Among(indices),
        };

    /// <summary>The index that an example of a <see cref="View"/> has in the whole table.</summary>
    internal int RowOf(int index) => _order is null ? index : _order[index];

    /// <summary>The same examples with other features, of which there are as many; they are made when somebody looks at one.</summary>
    internal Dataset With(Func<FeatureRows> features) => new(this, new Lazy<FeatureRows>(features), null, _labels, _targets);

    /// <summary>These examples, known to be <paramref name="unscaled"/> brought to one scale; null when nobody may undo that.</summary>
    internal Dataset ScaledFrom(Dataset? unscaled, TableScales? scales) => new(this, unscaled) { Scales = scales };

    private float[]? TargetsOf(ReadOnlySpan<int> indices) => _targets is null ? null : Taken(_targets, indices);

    private static T[] Taken<T>(T[] all, ReadOnlySpan<int> indices)
    {
        var taken = new T[indices.Length];
        for (var i = 0; i < taken.Length; i++) taken[i] = all[indices[i]];
        return taken;
    }
}
