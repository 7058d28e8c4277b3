using DemoFl.Trees;

namespace DemoFl.Hosting;

/// <summary>Exports boosted trees as XGBoost files.</summary>
internal static class TreeModels
{
    /// <summary>Writes a model in the format given by the file extension.</summary>
    public static void Write(string path, BoostedTrees model) =>
        WholeFile.Write(path, stream => XgboostFile.Write(model, stream, XgboostFile.IsBinary(path)));
}
