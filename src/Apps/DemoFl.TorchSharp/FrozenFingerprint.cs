using System.Globalization;
using System.Text.Json.Nodes;
using Org.BouncyCastle.Crypto.Digests;

namespace DemoFl.TorchSharp;

/// <summary>Compares frozen weights by a few random projections, in the stored format of the Python package's fingerprint.py.</summary>
internal static class FrozenFingerprint
{
    private const int Version = 1;
    private const int Projections = 4;
    private const int Sample = 16_384;
    private const long Stride = 2_654_435_761;

    /// <summary>The projections of a shorter tensor would give its values away.</summary>
    private const int MinValues = 32;
    private const int MaxTensors = 1024;
    private const double Tolerance = 1e-4;
    private const double RoundedTolerance = 1e-2;
    private const double Float16Step = 1.0 / (1 << 24);

    private static readonly byte[] Directions = Draw();

    public static bool Covers(ModuleTensor own) => own.IsParameter && own.Value.is_floating_point() && own.Value.numel() >= MinValues;

    /// <summary>The fingerprint for a start file; null if it would cover no tensor.</summary>
    public static string? Of(IEnumerable<ModuleTensor> frozen)
    {
        var sketches = new JsonObject();
        foreach (var own in frozen.Where(Covers).OrderByDescending(own => own.Value.numel()).Take(MaxTensors))
        {
            float[] sample = SampleOf(own.Value);
            var projections = Project(sample).Select(value => JsonNode.Parse(value.ToString("G7", CultureInfo.InvariantCulture)));
            sketches[own.Name] = new JsonArray(new JsonArray([.. own.Shape]), IsRounded(sample), new JsonArray([.. projections]));
        }

        return sketches.Count == 0 ? null : new JsonObject { ["version"] = Version, ["tensors"] = sketches }.ToJsonString();
    }

    /// <summary>Whether a fingerprint covers no tensor. It may still have class names.</summary>
    public static bool IsEmpty(string fingerprint) =>
        fingerprint is "" || JsonNode.Parse(fingerprint)?["tensors"] is JsonObject { Count: 0 };

    /// <summary>The fingerprint's tensors that a module lacks or has with other values. A later version counts as no fingerprint.</summary>
    public static IEnumerable<string> Different(string fingerprint, ModuleTensor[] module)
    {
        var content = fingerprint is "" ? null : JsonNode.Parse(fingerprint);
        if ((int?)content?["version"] != Version)
        {
            return [];
        }

        var byName = ModuleTensor.ByName(module);
        var sketches = content!["tensors"]!.AsObject();
        return sketches.Where(sketch => Differs(sketch.Key, sketch.Value!)).Select(sketch => sketch.Key);

        bool Differs(string name, JsonNode sketch)
        {
            if (!byName.TryGetValue(name, out var own))
            {
                return true;
            }

            return !own.IsLocal && Covers(own) && !Matches(sketch, own);
        }
    }

    /// <summary>The mean squared difference of the projections estimates the squared L2 distance between the tensors.</summary>
    private static bool Matches(JsonNode sketch, ModuleTensor own)
    {
        float[] sample = SampleOf(own.Value);
        var differences = Project(sample).Select((value, i) => value - (double)sketch[2]![i]!);
        double distance = Math.Sqrt(differences.Average(difference => Math.Pow(difference, 2)));
        double norm = Math.Sqrt(sample.Sum(value => (double)value * value));
        bool isRounded = (bool)sketch[1]! || IsRounded(sample);
        double allowed = isRounded ? (RoundedTolerance * norm) + (Float16Step * Math.Sqrt(sample.Length)) : Tolerance * norm;
        return distance <= allowed && sketch[0]!.AsArray().GetValues<int>().SequenceEqual(own.Shape);
    }

    private static float[] SampleOf(Tensor all)
    {
        var values = all.detach().reshape(-1);
        long length = values.numel();
        if (length > Sample)
        {
            long[] places = [.. Enumerable.Range(0, Sample).Select(i => i * Stride % length)];
            values = values.index_select(0, tensor(places, device: values.device));
        }

        return [.. ModuleTensor.FloatsOf(values).Select(value => float.IsFinite(value) ? value : 0)];
    }

    /// <summary>Whether all values fit bfloat16, or all fit float16.</summary>
    private static bool IsRounded(float[] sample) => sample.All(FitsBfloat16) || sample.All(FitsFloat16);

    private static bool FitsBfloat16(float value) => (BitConverter.SingleToInt32Bits(value) & 0xFFFF) == 0;

    private static bool FitsFloat16(float value) => (float)(Half)value == value;

    /// <summary>The directions have uniform weights with mean 0 and variance 1.</summary>
    private static IEnumerable<double> Project(float[] sample)
    {
        for (int row = 0; row < Projections; row++)
        {
            double sum = 0;
            for (int i = 0; i < sample.Length; i++)
            {
                sum += sample[i] * (Directions[(row * Sample) + i] - 127.5);
            }

            yield return sum * Math.Sqrt(12) / 256;
        }
    }

    /// <summary>The platform has no SHAKE on macOS.</summary>
    private static byte[] Draw()
    {
        var hash = new ShakeDigest(128);
        byte[] stream = new byte[Projections * Sample];
        hash.BlockUpdate("demofl frozen weights"u8);
        hash.OutputFinal(stream);
        return stream;
    }
}
