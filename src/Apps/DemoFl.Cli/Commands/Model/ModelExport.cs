using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Learning;
using DemoFl.Trees;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl model export</c>: writes a checkpoint for other tools.</summary>
internal static class ModelExport
{
    private const string SafetensorsName = "safetensors", NpzName = "npz";

    public static Command Create()
    {
        var file = Checkpoint.Argument();
        var target = new PathOption<string>("--out")
        {
            Description = "File to write; replaced if it exists.", HelpName = "FILE", Required = true,
        };
        var format = new Option<string?>("--format") { Description = "Output format. Default: from the extension of --out." };
        format.AcceptOnlyFromAmong(SafetensorsName, NpzName);
        var metadata = new Option<string[]>("--metadata")
        {
            Description = "Metadata for the exported safetensors file. The checkpoint's own metadata is omitted.", HelpName = "KEY=VALUE",
            AllowMultipleArgumentsPerToken = true, DefaultValueFactory = _ => [],
        };
        var solver = new Option<string?>("--solver")
        {
            Description = "Whether to export a scikit-learn solver's pooled sums, from which another job can start. Default: omit.",
        };
        solver.AcceptOnlyFromAmong(SolverTensors.Keep, SolverTensors.Omit);
        var json = Facts.JsonOption();
        var command = new Command("export", """
            Export a model as safetensors (PyTorch, Hugging Face; without run metadata) or npz (NumPy), or trees as json or ubj (XGBoost).

            Examples:
              demofl model export round-000010.safetensors --out digits.safetensors --metadata model=mlp:128 license=MIT
              demofl model export round-000010.safetensors --out digits.npz
              demofl model export runs/customers/checkpoints/round-000300.state --out customers.ubj
              python -c "from safetensors.torch import load_file; model.load_state_dict(load_file('digits.safetensors'))"
              python -c "import numpy; print(numpy.load('digits.npz')['fc1.weight'].shape)"
            """) { file, target, format, metadata, solver, json };
        command.SetRefusingAction((parsed, _) =>
        {
            var (source, path) = (parsed.GetRequiredValue(file), parsed.GetRequiredValue(target));
            if (Path.GetFullPath(source) == Path.GetFullPath(path))
                throw new CliException($"--out '{path}' is the checkpoint itself, whose metadata would be lost. Name another file.");
            if (TreesFile.IsOne(source))
            {
                TreesFacts.Export(parsed, json, source, path);
                return;
            }

            var kind = parsed.GetValue(format) ?? FormatOf(path);
            var pairs = Safetensors.ForLoaders(Pairs(parsed.GetRequiredValue(metadata), kind));
            var checkpoint = Checkpoint.Load(source);
            bool omitsSolver = parsed.GetValue(solver) != SolverTensors.Keep && SolverTensors.AreIn(checkpoint);
            if (omitsSolver)
                checkpoint = SolverTensors.RemoveFrom(checkpoint);
            WholeFile.Write(path, stream =>
            {
                if (kind == NpzName) Npz.Write(stream, checkpoint.Layout, checkpoint.Values);
                else Safetensors.Write(stream, checkpoint.Layout, checkpoint.Values, pairs);
            });

            var (bytes, parameters) = (new FileInfo(path).Length, checkpoint.Layout.Length);
            var facts = new JsonObject { ["file"] = path, ["format"] = kind, ["bytes"] = bytes, ["parameters"] = parameters };
            string[] steps = [.. ScalingSteps.Of(checkpoint)];
            facts["scaling"] = new JsonArray([.. steps.Select(step => (JsonNode)step)]);
            Facts.Write(parsed, json, facts, output =>
            {
                output.WriteLine($"{path}: {parameters:N0} parameters as {kind}, {bytes:N0} bytes.");
                if (omitsSolver) output.WriteLine("The solver's sums are left out. To start another job from the file, add --solver keep.");
                if (steps.Length > 0) output.WriteLine("The weights expect scaled inputs. With the file's tensors w:");
                Array.ForEach(steps, step => output.WriteLine($"  {step}"));
            });
        });
        return command;
    }

    private static string FormatOf(string path) => Path.GetExtension(path) switch
    {
        ".safetensors" => SafetensorsName,
        ".npz" => NpzName,
        _ => throw new CliException($"The name '{path}' does not say the format. End it in .safetensors or .npz, or give --format."),
    };

    private static Dictionary<string, string> Pairs(string[] texts, string format)
    {
        if (texts.Length > 0 && format != SafetensorsName)
            throw new CliException($"--metadata is not supported by {format}. Leave it out, or export to safetensors.");
        var pairs = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var text in texts)
        {
            if (text.Split('=', 2) is not [{ Length: > 0 } key, var value])
                throw new CliException($"--metadata '{text}' is not of the form KEY=VALUE.");
            if (!pairs.TryAdd(key, value)) throw new CliException($"--metadata gives '{key}' twice. Leave one out.");
        }

        return pairs;
    }
}
