using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Store of signed consensus messages for the next block. Not thread-safe.</summary>
internal sealed class SignedMessageStore
{
    /// <summary>Messages kept per party, to bound flooding. The oldest is evicted first.</summary>
    private const int Most = 64;

    private readonly Dictionary<int, List<SignedWord>> _messages = [];

    public void Add(SignedWord word)
    {
        if (!_messages.TryGetValue(word.From, out var own))
        {
            own = [];
            _messages.Add(word.From, own);
        }

        if (!own.Exists(w => w.Message == word.Message))
        {
            own.Add(word);
            if (own.Count > Most)
            {
                own.RemoveAt(0);
            }
        }
    }

    /// <summary>A party's signed message; null if absent or evicted.</summary>
    public SignedWord? Find(int from, BlockMessage message) => _messages.GetValueOrDefault(from)?.Find(w => w.Message == message);

    /// <summary>All signed copies of a message, in party order.</summary>
    public IEnumerable<SignedWord> AllOf(BlockMessage message) =>
        _messages.Keys.Order().Select(party => Find(party, message)).OfType<SignedWord>();

    /// <summary>Drops messages at or below a height.</summary>
    public void ForgetUpTo(long height)
    {
        foreach (var own in _messages.Values)
        {
            own.RemoveAll(w => w.Message.Height <= height);
        }
    }
}
