using DemoFl.Protocol;

namespace DemoFl.Rounds;

/// <summary>The node's services to a task whose state is signed or encrypted. The identity key itself stays with the node.</summary>
internal interface IPartyNode
{
    /// <summary>The size of a signature together with its public key.</summary>
    const int SignatureBytes = 155;

    /// <summary>Signs the hash of a result. The public key precedes the signature.</summary>
    byte[] Sign(Hash256 result);

    /// <summary>The node that made a signature with <see cref="Sign"/>; null if it does not verify.</summary>
    NodeId? SignerOf(Hash256 result, ReadOnlySpan<byte> signature);

    NodeId Id { get; }

    /// <summary>Derives a secret that only this node knows, and that is the same after a restart.</summary>
    void DeriveSecret(Hash256 context, Span<byte> secret);

    /// <summary>Saves a model that the server does not have, replacing the run's earlier one.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    void SaveModel(RunId run, string name, Action<Stream> write, bool isFinal);
}

/// <summary>A round's content as a node supplies it.</summary>
internal interface INodeContent : IRoundContent
{
    IPartyNode Node { get; }
}
