namespace DemoFl.Market;

/// <summary>Binds encrypted weights to a sale, a model, a step and their input.</summary>
/// <param name="Model">Model index.</param>
/// <param name="Input">Digest of the previous step's model.</param>
/// <param name="Signature">EIP-191 signature.</param>
internal sealed record ModelSignature(int Model, string Input, string Signature);
