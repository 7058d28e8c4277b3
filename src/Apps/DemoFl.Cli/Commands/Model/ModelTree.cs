using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Trees;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl model tree</c>: draws one tree of a model as SVG.</summary>
internal static class ModelTree
{
    public static Command Create()
    {
        var file = new PathArgument<string>("FILE") { Description = "A boosted-tree model, such as RUN/model.json." };
        var index = new Option<int>("--index") { Description = "Zero-based index of the tree." };
        var target = new PathOption<string>("--out")
        {
            Description = "SVG file to write; replaced if it exists.",
            HelpName = "FILE",
            Required = true,
        };
        var json = Facts.JsonOption();
        var command = new Command(
            "tree",
            """
            Draw one tree of a model.

            Example:
              demofl model tree runs/customers/model.json --index 0 --out first.svg
            """
        )
        {
            file,
            index,
            target,
            json,
        };
        command.SetRefusingAction(
            (parsed, _) =>
            {
                string source = parsed.GetRequiredValue(file),
                    path = parsed.GetRequiredValue(target);
                if (!TreesFile.IsOne(source))
                {
                    throw new CliException($"'{source}' is not a boosted-tree model. Give the model.json or model.ubj of a run.");
                }

                var model = TreesFile.Read(source);
                int tree = parsed.GetValue(index);
                if (tree < 0 || tree >= model.Trees.Length)
                {
                    throw new CliException($"--index is {tree}, the trees are 0 to {model.Trees.Length - 1}.");
                }

                WholeFile.Write(path, stream => stream.Write(Encoding.UTF8.GetBytes(TreePicture.Draw(model, tree))));
                var facts = new JsonObject
                {
                    ["file"] = path,
                    ["tree"] = tree,
                    ["of"] = model.Trees.Length,
                };
                Facts.Write(parsed, json, facts, output => output.WriteLine($"{path}: tree {tree} of {model.Trees.Length}."));
            }
        );
        return command;
    }
}
