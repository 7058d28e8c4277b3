using System.CommandLine;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using DemoFl.Trees;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl model info</c>: what a checkpoint holds.</summary>
internal static class ModelInfo
{
    public static Command Create()
    {
        var file = Checkpoint.Argument();
        var json = Facts.JsonOption();
        var command = new Command("info", """
            Show a checkpoint's tensors, parameters, metadata and SHA-256; for trees, the feature importance (gain).

            Examples:
              demofl model info runs/server/checkpoints/round-000010.safetensors
              demofl model info runs/customers/model.json
            """) { file, json };
        command.SetRefusingAction((parsed, _) =>
        {
            if (TreesFile.IsOne(parsed.GetRequiredValue(file)))
            {
                TreesFacts.WriteInfo(parsed, json, parsed.GetRequiredValue(file));
                return;
            }

            var checkpoint = Checkpoint.Load(parsed.GetRequiredValue(file));
            var facts = Measure(checkpoint);
            Facts.Write(parsed, json, FactsOf(checkpoint, facts), output => Write(output, checkpoint, facts));
        });
        return command;
    }

    private static FileFacts Measure(Checkpoint checkpoint)
    {
        using var content = File.OpenRead(checkpoint.Path);
        int notFinite = checkpoint.Values.Count(value => !float.IsFinite(value));
        return new FileFacts(content.Length, Convert.ToHexStringLower(SHA256.HashData(content)), notFinite);
    }

    private static JsonObject FactsOf(Checkpoint checkpoint, FileFacts facts)
    {
        return new JsonObject
        {
            ["file"] = checkpoint.Path,
            ["bytes"] = facts.Bytes,
            ["sha256"] = facts.Sha256,
            ["parameters"] = checkpoint.Layout.Length,
            ["notFinite"] = facts.NotFinite,
            ["tensors"] = new JsonArray([.. checkpoint.Layout.Tensors.Select(tensor => (JsonNode)new JsonObject
            {
                ["name"] = tensor.Name, ["shape"] = JsonOutput.ArrayOf(tensor.Dimensions), ["parameters"] = tensor.Length,
            })]),
            ["metadata"] = new JsonObject(checkpoint.Metadata.OrderBy(entry => entry.Key, StringComparer.Ordinal)
                .Select(entry => KeyValuePair.Create(entry.Key, (JsonNode?)entry.Value))),
        };
    }

    private static void Write(TextWriter output, Checkpoint checkpoint, FileFacts facts)
    {
        var tensors = new TextTable("tensor", "shape", "parameters");
        foreach (var tensor in checkpoint.Layout.Tensors)
            tensors.Add(tensor.Name, string.Join('x', tensor.Dimensions), $"{tensor.Length:N0}");
        tensors.Write(output);
        output.WriteLine();
        output.WriteLine($"parameters  {checkpoint.Layout.Length:N0} in {checkpoint.Layout.Tensors.Count} float32 tensors");
        output.WriteLine($"bytes       {facts.Bytes:N0}");
        if (facts.NotFinite is > 0 and var bad)
            output.WriteLine($"not finite  {bad:N0} parameters are NaN or infinite: the model is unusable");
        output.WriteLine($"SHA-256     {facts.Sha256}");
        foreach (var (key, value) in checkpoint.Metadata.OrderBy(entry => entry.Key, StringComparer.Ordinal))
            output.WriteLine($"metadata    {TextTable.Printable(key)} = {TextTable.Printable(value)}");
    }

    private sealed record FileFacts(long Bytes, string Sha256, int NotFinite);
}
