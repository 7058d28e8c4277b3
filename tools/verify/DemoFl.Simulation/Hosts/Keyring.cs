namespace DemoFl.Simulation;

/// <summary>A node's keys: random numbers, and signatures that nobody can forge.</summary>
internal sealed class Keyring(NodeId self, SplitMix64 randomness, Signatures signatures) : IKeyring<PairKeys>
{
    public Credentials Own { get; } = new("", default, default);

    public IHalfKey<PairKeys> Create(bool offers) => new HalfKey(randomness.Next256().ToArray(), offers);

    public byte[] Sign(string domain, byte[] statement)
    {
        signatures.Sign(self, statement);
        return [];
    }

    public bool Verify(NodeId signer, ReadOnlyMemory<byte> publicKey, string domain, byte[] statement, ReadOnlyMemory<byte> signature) =>
        signatures.Verify(signer, statement);

    /// <summary>Signatures from nodes outside the roster are invalid anyway.</summary>
    public string? Refusal(NodeId node, Credentials signer) => null;

    private sealed class HalfKey(byte[] key, bool offers) : IHalfKey<PairKeys>
    {
        public ReadOnlyMemory<byte> PublicKey => key;

        public ReadOnlyMemory<byte> EncapsulationKey => offers ? key : default;

        public ReadOnlyMemory<byte>? Encapsulate(ReadOnlyMemory<byte> encapsulationKey) => key;

        public PairKeys Agree(KeyOffer offer, KeyAnswer answer, Hash256 transcript, bool asHolder) => new(transcript, offer.FirstRound);

        public void Dispose()
        {
            // The simulated key is only a single-use number.
        }
    }
}
