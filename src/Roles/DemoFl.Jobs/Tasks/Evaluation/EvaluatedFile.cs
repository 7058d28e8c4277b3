using System.Text.Json;
using DemoFl.Analytics.Evaluations;
using DemoFl.Learning;
using DemoFl.Reporting;
using DemoFl.Rounds;

namespace DemoFl.Jobs;

/// <summary>A file of the key <c>models</c>.</summary>
/// <param name="Content">All its bytes, as the sites receive them.</param>
/// <param name="Classes">The class names of its fingerprint, by number; empty if it lists none.</param>
internal sealed record EvaluatedFile(Blob Content, string[] Classes)
{
    /// <exception cref="SettingsException">The file is missing, or is no model of a trainer.</exception>
    public static EvaluatedFile Read(string path)
    {
        string subject = $"models: {TextTable.Printable(path)}";
        if (!File.Exists(path))
        {
            throw new SettingsException($"{subject} does not exist. Name a safetensors file, such as a job's model.safetensors.");
        }

        try
        {
            // The header alone refuses a table, however large.
            using var file = File.OpenRead(path);
            Safetensors.ReadHeader(file);
            file.Position = 0;
            return file.Length <= Blob.MaxLength
                ? Of(Blob.Read(file, file.Length))
                : throw new InvalidDataException("it has 8 GiB or more. Export a smaller model.");
        }
        catch (InvalidDataException e)
        {
            throw new SettingsException($"{subject}: {e.Message}");
        }
    }

    private static EvaluatedFile Of(Blob content)
    {
        using var stream = new BlobStream(content);
        var (layout, weights, metadata) = Safetensors.Load(stream);
        int odd = PlainDifferences.IndexOfNonFinite(weights.Values.Span);
        GC.KeepAlive(weights);
        return odd < 0
            ? new EvaluatedFile(content, ClassesIn(metadata.GetValueOrDefault(ModelBuffers.FingerprintKey, "{}")))
            : throw new InvalidDataException($"'{layout.TensorAt(odd).Name}' is not finite. Export a model whose values are finite.");
    }

    private static string[] ClassesIn(string fingerprint)
    {
        try
        {
            var classes = JsonElement
                .Parse(fingerprint)
                .GetProperty("classes")
                .EnumerateObject()
                .OrderBy(c => c.Value.GetInt32())
                .ToArray();
            bool areNumbered = classes.Index().All(entry => entry.Item.Value.GetInt32() == entry.Index);
            return areNumbered && classes.Length <= ExampleScores.MaxClasses ? Array.ConvertAll(classes, entry => entry.Name) : [];
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            // The file has no names, or only their hash.
            return [];
        }
    }
}
