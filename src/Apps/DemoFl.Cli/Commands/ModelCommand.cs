using System.CommandLine;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl model</c>: look into checkpoints, export them, and use them.</summary>
internal static class ModelCommand
{
    public static Command Create() => new("model", "Inspect, evaluate and export models, and make predictions.")
    {
        ModelInfo.Create(),
        ModelExport.Create(),
        ModelEvaluate.Create(),
        ModelPredict.Create(),
        ModelTree.Create(),
    };
}
