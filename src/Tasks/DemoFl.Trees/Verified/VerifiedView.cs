using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>A party's reading of a <see cref="VerifiedLog"/>. Accepts only entries that three parties signed. Immutable.</summary>
/// <param name="Run">The run.</param>
/// <param name="Content">The bytes that have been verified.</param>
/// <param name="Log">Their meaning, decrypted.</param>
/// <param name="Head">The last link of their hash chain.</param>
internal sealed record VerifiedView(RunId Run, ReadOnlyMemory<byte> Content, VerifiedLog Log, Hash256 Head)
{
    /// <summary>Null unless the run is sealed and has had its key round.</summary>
    public ModelKey? Key { get; private init; }

    /// <summary>Verifies a log, or only its new entries if it continues a known one.</summary>
    /// <exception cref="NoAnswerException">An entry is not the leaders' result.</exception>
    /// <exception cref="InvalidDataException">The log is malformed.</exception>
    public static VerifiedView Of(RunId run, ReadOnlyMemory<byte> content, IPartyNode node, VerifiedView? known)
    {
        if (known?.IsContinuedBy(run, content) != true)
        {
            var header = JsonLog.HeaderOf(content);
            var first = new CanonicalWriter("tree-run").UInt128(run.Value).Bytes(header.Span).ToHash();
            known = new VerifiedView(run, header, VerifiedLog.Read(header), first);
        }

        var newEntries = content[known.Content.Length..];
        var view = JsonLog.Apply(known, newEntries, (before, line) => before.With(SignedResult.FromJson(line), node));
        return view with { Content = content };
    }

    public bool IsContinuedBy(RunId run, ReadOnlyMemory<byte> content) => run == Run && content.Span.StartsWith(Content.Span);

    private VerifiedView With(SignedResult entry, IPartyNode node)
    {
        var head = entry.HashAfter(Head);
        var parties = Log.NeedsRollCall ? entry.Parties : Log.Parties;
        var signers = entry
            .Signatures.Chunk(IPartyNode.SignatureBytes)
            .Select(signature => node.SignerOf(head, signature))
            .OfType<NodeId>();
        if (entry.Signatures.Length != SignedResult.SignatureBytes || signers.Intersect(parties).Count() != VerifiedTreeRun.Leaders)
        {
            throw new NoAnswerException(
                "the server's trees are not those that the three leaders signed; restore the run from a backup, or start a new one"
            );
        }

        var key = Log.NeedsKey
            ? new ModelKey(node, Head, entry.Values.AsSpan(ModelKey.Words * parties.IndexOf(node.Id), ModelKey.Words).ToArray())
            : Key;
        return this with { Log = Log.With(entry, key), Head = head, Key = key };
    }
}
