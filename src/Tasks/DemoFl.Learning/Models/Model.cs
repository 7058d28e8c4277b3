using System.Collections.Immutable;
using DemoFl.Storage;

namespace DemoFl.Learning;

/// <summary>
/// The shapes of a model's parameters and the arithmetic from one example to one logit per class, or in regression to one number. It holds no parameters
/// (they are a flat vector of Layout.Length floats that callers own) and is safe to share between threads. Built by
/// <see cref="Models.Parse"/> and <see cref="Models.Build"/>.
/// </summary>
internal sealed class Model
{
    private readonly ImmutableArray<int> _offsets;

    internal Model(string name, InputShape input, Objective objective, ImmutableArray<Layer> layers)
    {
        Name = name;
        Input = input;
        Objective = objective;
        Loss = Loss.For(objective);
        Layers = layers;
        Layout = new ParameterLayout(layers.SelectMany(layer => layer.Tensors));

        var offsets = ImmutableArray.CreateBuilder<int>(layers.Length);
        var offset = 0;
        foreach (var layer in layers)
        {
            offsets.Add(offset);
            offset += layer.Tensors.Sum(tensor => tensor.Length);
        }

        _offsets = offsets.MoveToImmutable();
        FixedLength = layers.TakeWhile(layer => !layer.IsTrained).SelectMany(layer => layer.Tensors).Sum(tensor => tensor.Length);
    }

    /// <summary>The specification it was built from, for example <c>mlp:128</c>.</summary>
    public string Name { get; }

    /// <summary>The shape of one example.</summary>
    public InputShape Input { get; }

    /// <summary>What it is to answer, and what training makes small.</summary>
    public Objective Objective { get; }

    /// <summary>The number of classes, which is that of outputs; 1 in regression.</summary>
    public int Classes => Objective.Outputs;

    /// <summary>The named tensors and how they lie in the parameter vector; PyTorch's names, order and shapes.</summary>
    public ParameterLayout Layout { get; }

    /// <summary>
    /// How many parameters at the vector's beginning are not trained: the columns' scale in a standardized model (<see cref="Models.Standardized"/>),
    /// else none.
    /// </summary>
    public int FixedLength { get; }

    internal ImmutableArray<Layer> Layers { get; }

    internal Loss Loss { get; }

    /// <summary>Draws first parameters: He-uniform weights, zero biases; of a linear model of prepared tables zeros alone. Equal seeds give equal bits on every platform.</summary>
    public float[] Initialise(ulong seed)
    {
        var parameters = new float[Layout.Length];
        var random = new SeededRandom(seed);

        // A linear model has one best place, whatever it starts from, and what is drawn for a level that few rows have would stay for long.
        var drawn = Layers is [PreparationLayer, DenseLayer] ? 1 : Layers.Length;
        for (var i = 0; i < drawn; i++) Layers[i].Initialise(parameters.AsSpan(_offsets[i]), random);
        return parameters;
    }

    /// <summary>The unit in which parameters have the target.</summary>
    internal TargetScale TargetScaleIn(ReadOnlySpan<float> parameters) =>
        Objective.IsRegression && Layers[0] is PreparationLayer ? new TargetScale(parameters[FixedLength - 2], parameters[FixedLength - 1]) : new TargetScale(0, 1);

    /// <summary>Where layer <paramref name="index"/>'s part of the parameter vector starts.</summary>
    internal int OffsetOf(int index) => _offsets[index];

    /// <summary>Whether the two compute the same outputs, whatever these are compared with.</summary>
    internal bool IsLike(Model other) => (Name, Input, Classes) == (other.Name, other.Input, other.Classes);

    /// <summary>Throws unless the data set has this model's input shape and no more classes than it.</summary>
    internal void RequireFits(Dataset data)
    {
        if (data.Input != Input || data.Classes > Classes)
        {
            throw new ArgumentException(
                $"The model {Name} takes {Input} and {Classes} classes, the data set has {data.Input} "
                + $"and {data.Classes}; build it for the data set.").DueToInput();
        }
    }

    /// <summary>Throws unless the data set fits, and its examples have targets of the kind that this model's loss takes.</summary>
    internal void RequireTargets(Dataset data)
    {
        if (data.IsRegression != Objective.IsRegression)
        {
            throw new ArgumentException(
                $"The model {Name} answers with {Answer(Objective.IsRegression)}, the data set asks for {Answer(data.IsRegression)}; build it for the data set.")
                    .DueToInput();
        }

        RequireFits(data);
        for (var i = 0; data.IsRegression && i < data.Count; i++)
        {
            if (!Loss.Takes(data.TargetOf(i)))
                throw new ArgumentException($"The data set has targets that the loss {Objective.Loss} does not take; choose another loss.")
                    .DueToInput();
        }

        static string Answer(bool isNumber) => isNumber ? "a number" : "a class";
    }

    /// <summary>Throws unless the vector has as many values as the model has parameters.</summary>
    internal void RequireLength(int parameters)
    {
        if (parameters != Layout.Length)
            throw new ArgumentException($"The model {Name} has {Layout.Length} parameters, but {parameters} values were given.");
    }
}
