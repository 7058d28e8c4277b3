using System.Runtime.CompilerServices;
using TorchSharp.Modules;

namespace DemoFl.TorchSharp;

/// <summary>
/// Corrects the layers of <c>Embedding_from_pretrained</c> and <c>EmbeddingBag_from_pretrained</c>, which compute with the given weight
/// but register a random one.
/// </summary>
internal static class PretrainedEmbeddings
{
    private static readonly ConditionalWeakTable<Tensor, object?> Corrected = [];

    /// <summary>Registers each layer's real weight, so that it is trained and averaged, or compared if it is frozen.</summary>
    public static void Register(nn.Module module)
    {
        foreach (var (_, layer) in ModuleModes.Layers(module))
        {
            if (layer is Embedding embedding && Unregistered(layer, embedding.weight) is { } weight)
            {
                embedding.weight = weight;
            }
            else if (layer is EmbeddingBag bag && Unregistered(layer, bag.weight) is { } weightOfBag)
            {
                bag.weight = weightOfBag;
            }
        }
    }

    /// <summary>A stored model may have the random weight under this tensor's name, which must not replace it.</summary>
    public static bool IsFrozen(Tensor weight) => Corrected.TryGetValue(weight, out _) && !weight.requires_grad;

    /// <summary>Whether values are standard normal and unrelated to a pretrained weight, as that random weight is.</summary>
    public static bool WouldLose(Tensor weight, float[] values)
    {
        if (!Corrected.TryGetValue(weight, out _))
        {
            return false;
        }

        var given = tensor(values);
        var own = weight.detach().cpu().@float().reshape(-1);
        double cosine = (given.dot(own) / (given.norm() * own.norm())).ToDouble();
        double chance = Math.Min(0.5, 4 / Math.Sqrt(values.Length));
        return Math.Abs(cosine) < chance && Math.Abs(given.std().ToDouble() - 1) < chance;
    }

    private static Parameter? Unregistered(nn.Module layer, Parameter? used)
    {
        if (used is null || layer.get_parameter("weight") is not { } registered)
        {
            return null;
        }

        // One row may be padding, and comparing all would copy a large table.
        bool IsSameRow(long row) => used[row].allclose(registered[row], 0, 0, equal_nan: true);
        if (IsSameRow(-1) && IsSameRow(0))
        {
            return null;
        }

        used.DetachFromDisposeScope();
        used.requires_grad &= registered.requires_grad;
        Corrected.Add(used, null);
        return used;
    }
}
