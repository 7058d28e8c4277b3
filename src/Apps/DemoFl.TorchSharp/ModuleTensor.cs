using System.IO.Enumeration;
using DemoFl.Learning;
using DemoFl.Sdk;
using TorchSharp.Modules;

namespace DemoFl.TorchSharp;

/// <summary>A tensor of a module's <c>state_dict()</c>, with its role under the present modes and <c>requires_grad</c> flags.</summary>
/// <param name="Names">Its names, of which a tied weight has several.</param>
/// <param name="Value">The module's own tensor.</param>
internal sealed record ModuleTensor(string[] Names, Tensor Value)
{
    public string Name => Names[0];
    public int[] Shape => [.. Value.shape.Select(length => (int)length)];
    public bool IsParameter { get; private init; }

    /// <summary>Whether training changes it, so that a job must average it.</summary>
    public bool IsTrained { get; private init; }

    /// <summary>Whether a start model has it: a trained tensor, or a finite floating-point buffer that training may change.</summary>
    public bool IsShared { get; private init; }

    /// <summary>Whether <see cref="TorchParty.Local"/> names it.</summary>
    public bool IsLocal { get; private init; }

    /// <summary>Whether each party has its own, which continues from round to round: a local tensor or an integer buffer.</summary>
    public bool IsKept => IsLocal || (!IsParameter && !Value.is_floating_point());

    /// <summary>Whether it keeps its values, and reports no change, even if a job lists it.</summary>
    public bool IgnoresJob => IsLocal || PretrainedEmbeddings.IsFrozen(Value);

    /// <summary>Call this again after running the module, which may replace its buffers.</summary>
    public static ModuleTensor[] AllOf(nn.Module module, IReadOnlyList<string> local)
    {
        var parameters = module.parameters().Select(parameter => parameter.Handle).ToHashSet();
        var frozen = ModuleModes.Frozen(module).Select(layer => layer.Path).ToHashSet();
        var owners = ModuleModes.Layers(module).ToLookup(layer => layer.Path, layer => layer.Module);
        var entries = module.state_dict().Where(entry => entry.Value is { IsInvalid: false } && entry.Value.numel() > 0);
        List<ModuleTensor> tensors = [];
        foreach (var tied in entries.GroupBy(entry => entry.Value.Handle))
        {
            string[] tiedNames = [.. tied.Select(entry => entry.Key)];
            tensors.Add(Of(tiedNames, tied.First().Value));
        }

        return [.. tensors];

        ModuleTensor Of(string[] names, Tensor value)
        {
            if (value.is_complex() || value.is_sparse)
            {
                throw new NotSupportedException($"The tensor '{names[0]}' is complex or sparse. Use dense, real tensors.");
            }

            string path = string.Join('.', names[0].Split('.')[..^1]);
            var owner = owners[path].FirstOrDefault() ?? module;
            bool isParameter = parameters.Contains(value.Handle);
            bool isStatistic = (owner is NormBase || ModuleModes.IsScriptedNorm(owner)) && value.is_floating_point();
            bool isTrained = isParameter ? value.requires_grad : isStatistic && owner.training;
            bool mayChange = !isParameter && !isStatistic && value.is_floating_point() && !frozen.Contains(path);
            bool isLocal = local.Any(pattern => names.Any(name => Matches(pattern, name)));
            return new ModuleTensor(names, value)
            {
                IsParameter = isParameter,
                IsLocal = isLocal,
                IsTrained = isTrained && !isLocal,
                IsShared = !isLocal && (isTrained || (mayChange && value.isfinite().all().ToBoolean())),
            };
        }
    }

    /// <summary>Whether a pattern with wildcards names a tensor, or a submodule that has it.</summary>
    public static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression($"{pattern}.*", $"{name}.", ignoreCase: false);

    /// <summary>The reason why a model does not fit a module or lacks a tensor that it trains, or null.</summary>
    public static string? Mismatch(ModuleTensor[] module, IReadOnlyList<TensorShape> model)
    {
        var byName = ByName(module);
        foreach (var shape in model)
        {
            if (!byName.TryGetValue(shape.Name, out var own))
            {
                return $"the module has no tensor '{shape.Name}'; use the module that the start model was made from";
            }

            if (!own.Shape.SequenceEqual(shape.Dimensions))
            {
                return $"the model has {shape}, and the module has the shape [{string.Join(',', own.Shape)}]";
            }
        }

        return Absent(module, model.Select(shape => shape.Name)).FirstOrDefault(own => own.IsTrained) is { } missing
            ? $"the module trains '{missing.Name}', which the model lacks; freeze it, or make the start model with TorchParty.WeightsOf"
            : null;
    }

    public static Dictionary<string, ModuleTensor> ByName(ModuleTensor[] module) =>
        module.SelectMany(own => own.Names, (own, name) => (name, own)).ToDictionary();

    public static ModuleTensor[] Absent(ModuleTensor[] module, IEnumerable<string> names)
    {
        var listed = names.ToHashSet();
        return [.. module.Where(own => !own.IsLocal && !listed.Overlaps(own.Names))];
    }

    public static float[] FloatsOf(Tensor values) =>
        values.detach().cpu().to_type(ScalarType.Float32).reshape(-1).contiguous().data<float>().ToArray();

    public void Write(Tensor values) => Value.detach().copy_(values);

    public void Write(float[] values) => Write(Converted(values));

    /// <summary>The values to send back. For a type coarser than float32 they are the received ones plus the change.</summary>
    public float[] Trained(float[] received)
    {
        float[] trained = FloatsOf(Value);
        if (Value.dtype is ScalarType.Float32 or ScalarType.Float64)
        {
            return trained;
        }

        float[] loaded = FloatsOf(Converted(received));
        return [.. trained.Select((value, i) => received[i] + (value - loaded[i]))];
    }

    /// <summary>The sum of the bit patterns. It is exact, tolerates NaN, and keeps no copy of a large frozen base.</summary>
    public long Checksum()
    {
        using var scope = NewDisposeScope();
        return FloatsOf(Value).Sum(value => (long)BitConverter.SingleToInt32Bits(value));
    }

    private Tensor Converted(float[] values)
    {
        var shaped = tensor(values, ScalarType.Float32, CPU).reshape(Value.shape);
        return (Value.is_floating_point() ? shaped : shaped.round()).to_type(Value.dtype);
    }
}
