using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Storage;

namespace DemoFl.Node.Rounds;

/// <summary>Gives tasks the use of the node's identity key, under domains of their own, and of its folder for models.</summary>
internal sealed class PartyNode(NodeOptions options) : IPartyNode
{
    private const string ResultDomain = "task-result";
    private const string SecretDomain = "task-secret";

    public NodeId Id => new(new Hash256(options.Key.Id.Span));

    public byte[] Sign(Hash256 result)
    {
        byte[] signature = options.Key.Sign(ResultDomain, result.ToArray());
        return [.. options.Key.PublicKey.Span, .. signature];
    }

    public NodeId? SignerOf(Hash256 result, ReadOnlySpan<byte> signature)
    {
        var publicKey = signature[..IdentityPublicKey.Size];
        bool isValid = Signature.Verify(publicKey, ResultDomain, result.ToArray(), signature[IdentityPublicKey.Size..]);
        return isValid ? new NodeId(Hash256.Of(publicKey)) : null;
    }

    public void DeriveSecret(Hash256 context, Span<byte> secret) => options.Key.DeriveSecret(SecretDomain, context.ToArray(), secret);

    public void SaveModel(RunId run, string name, Action<Stream> write, bool isFinal)
    {
        var (root, saved) = options.SealedModels ?? throw new NoAnswerException("its node has no folder for a model that only parties get");
        string path = Path.Combine(Directory.CreateDirectory(Path.Combine(root, run.ToString())).FullName, name);
        DurableFile.Write(path, write, OwnerFolder.PrivateMode);
        if (isFinal)
        {
            saved(path);
        }
    }
}
