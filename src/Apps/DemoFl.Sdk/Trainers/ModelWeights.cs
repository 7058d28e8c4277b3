using System.Text.Json.Nodes;
using DemoFl.Learning;

namespace DemoFl.Sdk;

/// <summary>A model as named float32 tensors, each in row-major order. Not thread-safe.</summary>
public sealed class ModelWeights
{
    private readonly OrderedDictionary<string, (TensorShape Shape, float[] Values)> _tensors = [];

    /// <summary>The tensors' names, in the order in which they were added.</summary>
    public IReadOnlyList<string> Names => _tensors.Keys;

    /// <summary>The metadata of the safetensors file.</summary>
    internal Dictionary<string, string> Metadata { get; private init; } = [];

    internal ParameterLayout Layout => new(_tensors.Values.Select(tensor => tensor.Shape));

    /// <summary>A tensor's values, which you may change in place. Setting a new name adds a vector; others keep their shape.</summary>
    public float[] this[string name]
    {
        get => Find(name).Values;
        set
        {
            ArgumentNullException.ThrowIfNull(value);
            _tensors[name] = Checked(_tensors.TryGetValue(name, out var known) ? known.Shape : new(name, [value.Length]), value);
        }
    }

    /// <summary>Reads a safetensors file, and converts its tensors to float32.</summary>
    public static ModelWeights Load(string path)
    {
        var (layout, values, metadata) = Safetensors.Read(path);
        return new ModelWeights { Metadata = new(metadata) }.With(layout.Tensors, values);
    }

    /// <summary>
    /// Adds a tensor, and returns this model. A buffer, such as a running mean, is averaged but skips the server's optimiser.
    /// </summary>
    public ModelWeights Add(string name, float[] values, IReadOnlyList<int> shape, bool isBuffer = false)
    {
        ArgumentNullException.ThrowIfNull(values);
        _tensors.Add(name, Checked(new TensorShape(name, [.. shape]), values));
        if (isBuffer)
        {
            var buffers = JsonNode.Parse(Metadata.GetValueOrDefault(ModelBuffers.BuffersKey, "[]"))!.AsArray();
            buffers.Add((JsonNode)name);
            Metadata[ModelBuffers.BuffersKey] = buffers.ToJsonString();
        }

        return this;
    }

    /// <summary>A tensor's dimensions, outermost first.</summary>
    public IReadOnlyList<int> ShapeOf(string name) => Find(name).Shape.Dimensions;

    /// <summary>A deep copy.</summary>
    public ModelWeights Clone()
    {
        var copy = new ModelWeights { Metadata = new(Metadata) };
        foreach (var (name, (shape, values)) in _tensors)
        {
            copy._tensors[name] = (shape, [.. values]);
        }

        return copy;
    }

    /// <summary>Writes a safetensors file, which PyTorch loads and a job takes as its <c>start</c>.</summary>
    public void Save(string path)
    {
        var layout = Layout;
        float[] values = new float[layout.Length];
        CopyTo(values);
        Safetensors.Write(path, layout, values, Safetensors.ForLoaders(Metadata));
    }

    /// <summary>The tensors' names and shapes.</summary>
    public override string ToString() => string.Join(", ", _tensors.Values.Select(tensor => tensor.Shape));

    internal ModelWeights With(IEnumerable<TensorShape> shapes, ReadOnlySpan<float> vector)
    {
        foreach (var shape in shapes)
        {
            _tensors.Add(shape.Name, (shape, vector[..shape.Length].ToArray()));
            vector = vector[shape.Length..];
        }

        return this;
    }

    internal void CopyTo(Span<float> vector)
    {
        foreach (var (_, values) in _tensors.Values)
        {
            values.CopyTo(vector);
            vector = vector[values.Length..];
        }
    }

    private static (TensorShape, float[]) Checked(TensorShape shape, float[] values) =>
        values.Length == shape.Length
            ? (shape, values)
            : throw new ArgumentException($"The tensor {shape} takes {shape.Length} values, and not {values.Length}.", nameof(values));

    private (TensorShape Shape, float[] Values) Find(string name) =>
        _tensors.TryGetValue(name, out var tensor)
            ? tensor
            : throw new KeyNotFoundException($"The model has no tensor '{name}'. It has {this}.");
}
