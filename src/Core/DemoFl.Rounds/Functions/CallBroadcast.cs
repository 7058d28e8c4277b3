using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Rounds.Functions;

/// <summary>
/// The content of a call's round: a digest of the job's terms, and then the call. Every mask depends on the content's hash, so a sum
/// completes only if all parties were announced the same terms. Otherwise a server could give all sites but one a job whose result is
/// known.
/// </summary>
internal static class CallBroadcast
{
    /// <summary>The digest of all that decides a site's result besides the call and its data.</summary>
    /// <param name="code">The hash of the job's code; empty for none.</param>
    /// <param name="request">The announced <see cref="FunctionsRequest"/>.</param>
    /// <param name="dataset">The dataset's name; empty for the unnamed one.</param>
    /// <param name="runtime">The runtime's name; empty for the default one.</param>
    public static Hash256 TermsOf(string code, string request, string dataset, string runtime = "")
    {
        string[] terms = runtime is "" ? [code, request, dataset] : [code, request, dataset, runtime];
        return Hash256.Of(ValueFormat.ToBytes([MapValue.ListOf(terms)]));
    }

    public static Blob Of(Hash256 terms, FunctionCall call)
    {
        byte[] content = [.. terms.ToArray(), .. call.Content.Bytes.Span];
        GC.KeepAlive(call);
        return new Blob(content);
    }

    /// <summary>The call in a round's content, for a party that was announced these terms.</summary>
    /// <exception cref="NoAnswerException">The round has other terms, or a malformed call.</exception>
    public static FunctionCall CallIn(ReadOnlyMemory<byte> content, Hash256 terms)
    {
        if (!content.Span.StartsWith(terms.ToArray()))
        {
            throw new NoAnswerException("the round is for other code, settings or data than the job that this node joined");
        }

        try
        {
            return new FunctionCall(new Blob(content[Hash256.Size..]));
        }
        catch (InvalidDataException e)
        {
            throw new NoAnswerException("the round's call is malformed", e);
        }
    }
}
