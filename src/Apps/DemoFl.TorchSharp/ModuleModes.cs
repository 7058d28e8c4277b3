namespace DemoFl.TorchSharp;

/// <summary>
/// Switches a module's mode. The layers that the owner has put in <c>eval()</c> stay so in training: frozen modules, and single layers
/// whose parent is in training mode. Layers are known by their paths, because a scripted module makes new objects for them in each call.
/// </summary>
internal sealed class ModuleModes(nn.Module model)
{
    private HashSet<string> _inEval = InEval(model);

    /// <summary>A module and all its submodules, parents first.</summary>
    public static IEnumerable<(string Path, nn.Module Module)> Layers(nn.Module module, string path = "") =>
        Children(module, path).SelectMany(child => Layers(child.Module, child.Path)).Prepend((path, module));

    /// <summary>The submodules whose parameters are all frozen. One without parameters, such as dropout, follows its parent.</summary>
    public static IEnumerable<(string Path, nn.Module Module)> Frozen(nn.Module module, string path = "", bool isInFrozen = false)
    {
        bool isFrozen = module.parameters().Any() ? !module.parameters().Any(parameter => parameter.requires_grad) : isInFrozen;
        var inner = Children(module, path).SelectMany(child => Frozen(child.Module, child.Path, isFrozen));
        return isFrozen ? inner.Prepend((path, module)) : inner;
    }

    /// <summary>Whether a layer is a scripted normalisation with running statistics. Its class is not known.</summary>
    public static bool IsScriptedNorm(nn.Module layer) => layer is jit.ScriptModule && layer.has_buffer("running_var");

    /// <summary>Runs the work in training or evaluation mode, and restores every layer's mode.</summary>
    public T In<T>(bool training, Func<T> work)
    {
        var before = Layers(model).Where(layer => !layer.Module.training).Select(layer => layer.Path).ToHashSet();

        // model.eval() between jobs says nothing about single layers.
        _inEval = IsTraining(model) ? InEval(model) : _inEval;
        model.train(training);
        var nowInEval = Layers(model).Where(layer => !training || !layer.Module.training);
        Apply([.. _inEval, .. nowInEval.Select(layer => layer.Path)]);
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
    private static bool IsTraining(nn.Module module) => module.training && (IsLeaf(module) || module.children().Any(IsTraining));

    private static bool IsLeaf(nn.Module module) => !module.children().Any();

    private static IEnumerable<(string Path, nn.Module Module)> Children(nn.Module module, string path) =>
        module.named_children().Select(child => (path is "" ? child.name : $"{path}.{child.name}", child.module));

    private static HashSet<string> InEval(nn.Module model)
    {
        var parents = Layers(model).Where(parent => IsTraining(parent.Module));
        var children = parents.SelectMany(parent => Children(parent.Module, parent.Path));
        var single = children.Where(child => IsLeaf(child.Module));
        return [.. Frozen(model).Concat(single).Where(layer => !IsTraining(layer.Module)).Select(layer => layer.Path)];
    }

    private void Apply(HashSet<string> inEval)
    {
        foreach (var (path, layer) in Layers(model))
        {
            layer.train(!inEval.Contains(path));
        }
    }
}
