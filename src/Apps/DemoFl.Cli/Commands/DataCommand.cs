using System.CommandLine;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl data</c>: data sets to try things out, and owners' own tables.</summary>
internal static class DataCommand
{
    public static Command Create() => new("data", "Infer schemas and validate tables; download, generate and partition datasets.")
    {
        DataDescribe.Create(),
        DataCheck.Create(),
        DataExample.Create(),
        DataGet.Create(),
        DataMake.Create(),
        DataSplit.Create(),
    };
}
