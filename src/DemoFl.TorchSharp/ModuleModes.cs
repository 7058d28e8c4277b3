namespace DemoFl.Sdk;

/// <summary>
/// Switches a module's mode. The layers that the owner has put in <c>eval()</c> stay so in training: frozen modules, and single layers
/// whose parent is in training mode.
/// </summary>
internal sealed class ModuleModes(nn.Module model)
{
    private HashSet<nn.Module> _inEval = InEval(model);

    /// <summary>A module and all its submodules, parents first.</summary>
    public static IEnumerable<nn.Module> Layers(nn.Module module) => module.children().SelectMany(Layers).Prepend(module);

    /// <summary>The submodules whose parameters are all frozen. One without parameters, such as dropout, follows its parent.</summary>
    public static IEnumerable<nn.Module> Frozen(nn.Module module, bool isInFrozen = false)
    {
        bool isFrozen = module.parameters().Any() ? !module.parameters().Any(parameter => parameter.requires_grad) : isInFrozen;
        var inner = module.children().SelectMany(child => Frozen(child, isFrozen));
        return isFrozen ? inner.Prepend(module) : inner;
    }

    /// <summary>Runs the work in training or evaluation mode, and restores every layer's mode.</summary>
    public T In<T>(bool training, Func<T> work)
    {
        var before = Layers(model).Where(layer => !layer.training).ToHashSet();

        // model.eval() between jobs says nothing about single layers.
        _inEval = IsTraining(model) ? InEval(model) : _inEval;
        model.train(training);
        Apply([.. _inEval, .. Layers(model).Where(layer => !training || !layer.training)]);
        try
        {
            return work();
        }
        finally
        {
            Apply(before);
        }
    }

    /// <summary>A container passes <c>eval()</c> to its layers, and may not record it itself.</summary>
    private static bool IsTraining(nn.Module module) => module.training && (!module.children().Any() || module.children().Any(IsTraining));

    private static HashSet<nn.Module> InEval(nn.Module model)
    {
        var single = Layers(model).Where(IsTraining).SelectMany(parent => parent.children()).Where(child => !child.children().Any());
        return [.. Frozen(model).Concat(single).Where(layer => !IsTraining(layer))];
    }

    private void Apply(HashSet<nn.Module> inEval)
    {
        foreach (var layer in Layers(model))
        {
            layer.train(!inEval.Contains(layer));
        }
    }
}
