using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Protocol;
using DemoFl.Trees;

namespace DemoFl.Cli.Commands;

/// <summary>Implements <c>demofl model info</c> and <c>export</c> for boosted trees.</summary>
internal static class TreesFacts
{
    private const int FeaturesShown = 30;

    /// <summary>Prints the target, the number of trees and the feature importance.</summary>
    public static void WriteInfo(ParseResult parsed, Option<bool> json, string path)
    {
        var model = TreesFile.Read(path);
        var features = FeatureImportance.Of(model);
        double all = Math.Max(double.Epsilon, features.Sum(f => f.Gain));
        int leaves = model.Trees.Sum(tree => tree.Count(node => node.Split is null));
        var facts = new JsonObject
        {
            ["file"] = path,
            ["model"] = TreeRun.Subject,
            ["target"] = model.Task.Target.Name,
            ["trees"] = model.Trees.Length,
            ["leaves"] = leaves,
            ["features"] = new JsonArray([
                .. features.Select(f =>
                    (JsonNode)
                        new JsonObject
                        {
                            ["name"] = f.Name,
                            ["gain"] = f.Gain,
                            ["splits"] = f.Splits,
                        }
                ),
            ]),
        };
        Facts.Write(parsed, json, facts, output =>
        {
            output.WriteLine(
                $"{model.Trees.Length} trees with {leaves} leaves, which predict '{TextTable.Printable(model.Task.Target.Name)}'. Feature importance (gain):"
            );
            output.WriteLine();
            var table = new TextTable("column", "gain", "splits");
            foreach (var feature in features.Take(FeaturesShown))
            {
                table.Add(TextTable.Printable(feature.Name), NumberText.Percent(feature.Gain / all, 3), $"{feature.Splits}");
            }

            table.Write(output);
            if (features.Length > FeaturesShown)
            {
                output.WriteLine($"... and {features.Length - FeaturesShown} more; --json has all.");
            }
        });
    }

    /// <summary>Exports the model in the format given by the file extension.</summary>
    public static void Export(ParseResult parsed, Option<bool> json, string source, string path)
    {
        if (!path.EndsWith(".json", StringComparison.OrdinalIgnoreCase) && !XgboostFile.IsBinary(path))
        {
            throw new CliException(
                $"'{source}' is a boosted-tree model, which exports only to XGBoost formats. End the name '{path}' in .json or .ubj."
            );
        }

        var model = TreesFile.Read(source);
        TreeModels.Write(path, model);
        long bytes = new FileInfo(path).Length;
        var facts = new JsonObject
        {
            ["file"] = path,
            ["format"] = XgboostFile.IsBinary(path) ? "ubj" : "json",
            ["bytes"] = bytes,
            ["trees"] = model.Trees.Length,
        };
        Facts.Write(parsed, json, facts, output =>
        {
            output.WriteLine($"{path}: {model.Trees.Length} trees for XGBoost, {bytes} bytes.");
            if (model.Task.Schema.Inputs.Any(field => !model.Task.Schema.Fields[field].IsNumeric))
            {
                output.WriteLine(
                    "Prepare rows with demofl.trees.dmatrix: pandas numbers categories differently, which changes the predictions."
                );
            }
        });
    }
}
