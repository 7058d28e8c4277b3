using System.Runtime.InteropServices;
using System.Text.Json.Serialization;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Evaluations;

/// <summary>A figure whose sum and count are each added over the sites. A site that lacks it has a count of 0.</summary>
internal readonly record struct Ratio(double Sum, double Count)
{
    [JsonIgnore]
    public double Value => Count > 0 ? Sum / Count : double.NaN;
}

/// <summary>A trainer's validation of one model. It stays on the node.</summary>
/// <param name="Figures">In the order of <see cref="EvaluationRequest.FigureNames"/>.</param>
/// <param name="Scores">Null without curves or examples.</param>
internal sealed record SiteResult(Ratio[] Figures, ExampleScores? Scores)
{
    /// <summary>The accuracy's index in <see cref="Figures"/>.</summary>
    public const int Accuracy = 1;

    /// <summary>The unit in which the trainer has reported the accuracy.</summary>
    public AccuracyUnit Unit { get; init; }

    /// <summary>Whether the trainer has used local tensors that have never been trained.</summary>
    public bool HasUntrainedLocal { get; init; }

    public long Examples => (long)Figures[0].Count;

    public static SiteResult WithoutExamples(EvaluationRequest request) => new(new Ratio[request.FigureNames.Length], Scores: null);

    /// <summary>Identifies all that later rounds build on. The last digits of a loss may depend on the order of the batches.</summary>
    public Hash256 Digest()
    {
        double[] counts = Array.ConvertAll(Figures, figure => figure.Count);
        byte[] scores = BitConverter.GetBytes(Scores?.Digest() ?? 0);
        byte[] remarks = HasUntrainedLocal ? [1] : [];
        return Hash256.Of([.. MemoryMarshal.AsBytes(counts.AsSpan()), .. scores, .. remarks]);
    }
}

/// <summary>A round's content at a node that has a trainer.</summary>
internal interface IEvaluatingContent : INodeContent
{
    /// <summary>The JSON of the request that the job announced.</summary>
    string Announced { get; }

    /// <summary>Fetches a model, and has the trainer validate it.</summary>
    /// <exception cref="NoAnswerException">The model does not fit, or the trainer's answer cannot be used.</exception>
    Task<SiteResult> EvaluateAsync(EvaluationRequest request, EvaluatedModel model, CancellationToken cancellation);
}
