using DemoFl.Protocol;
using Google.Protobuf;

namespace DemoFl.Wire;

/// <summary>The <see cref="RoundOrder.CodeTerms"/> on the wire.</summary>
internal static class CodeTerms
{
    /// <summary>The terms of an announced job; null if it has no code. The server and the nodes both take them from here.</summary>
    public static Hash256? Of(V1.Job job)
    {
        string dataset = job.Brief?.Dataset ?? "";
        return job.CodeSha256 is "" ? null : CodeBinding.TermsOf(job.CodeSha256, job.Plan, dataset, job.StartSha256, DescriptionOf(job));
    }

    public static ByteString ToWire(Hash256? terms) => terms is { } digest ? Field.Of(digest) : ByteString.Empty;

    /// <exception cref="WireFormatException">The value is neither empty nor a hash.</exception>
    public static Hash256? FromWire(ByteString value, string field) => value.IsEmpty ? null : Field.Hash(value, field);

    /// <summary>
    /// Every other field that reaches a trainer. Told that the mean is inexact, for example, a stock trainer sends its own local fit in
    /// place of a step that all sites share.
    /// </summary>
    private static Hash256 DescriptionOf(V1.Job job)
    {
        var writer = new CanonicalWriter("demofl/v1/code-description");
        writer.Text(job.Model).Text(job.Subject).Text(job.FrozenFingerprint);
        writer.UInt64(job.Noise?.Unit ?? 0);
        writer.Int32(job.StartIsTrained ? 1 : 0);
        writer.Int32(job.KnowsGivenKeys ? 1 : 0);
        Write(job.GivenKeys);
        Write(job.AveragingKeys);
        foreach (var tensor in job.Tensors)
        {
            writer.Text(tensor.Name).Text(string.Join(',', tensor.Dimensions));
        }

        if (job.Runtime is not "")
        {
            writer.Text("runtime").Text(job.Runtime);
        }

        return writer.ToHash();

        void Write(IList<string> texts)
        {
            writer.Int32(texts.Count);
            foreach (string text in texts)
            {
                writer.Text(text);
            }
        }
    }
}
