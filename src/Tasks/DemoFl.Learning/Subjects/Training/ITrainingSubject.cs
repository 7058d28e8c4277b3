using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// A task, party side, whose answer to a request for training comes in three steps, so that the training can outlive its round and
/// connection.
/// </summary>
internal interface ITrainingSubject : IPartySubject
{
    /// <summary>Downloads the model. Returns the training on it, which needs neither the round nor the connection.</summary>
    Task<Func<CancellationToken, Task<LocalUpdate>>> FetchAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation);

    /// <summary>The answer to this request, which may be a later one than was trained for. Only writing it changes the update.</summary>
    PartyAnswer AnswerOf(RoundOrder order, LocalUpdate update);
}
