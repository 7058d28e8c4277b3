using DemoFl.Protocol;
using Google.Protobuf;

namespace DemoFl.Wire;

/// <summary>The <see cref="RoundOrder.CodeTerms"/> on the wire.</summary>
internal static class CodeTerms
{
    /// <summary>The terms of an announced job; null if it has no code. The server and the nodes both take them from here.</summary>
    public static Hash256? Of(V1.Job job) =>
        job.CodeSha256 is "" ? null : CodeBinding.TermsOf(job.CodeSha256, job.Plan, job.Brief?.Dataset ?? "", job.StartSha256);

    public static ByteString ToWire(Hash256? terms) => terms is { } digest ? Field.Of(digest) : ByteString.Empty;

    /// <exception cref="WireFormatException">The value is neither empty nor a hash.</exception>
    public static Hash256? FromWire(ByteString value, string field) => value.IsEmpty ? null : Field.Hash(value, field);
}
