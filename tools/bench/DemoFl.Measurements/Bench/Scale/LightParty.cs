namespace DemoFl.Measurements.Bench.Scale;

/// <summary>A light node that fetches each round's model and sends a <see cref="SharedVector"/> for it.</summary>
internal sealed class LightParty : IDisposable
{
    private readonly LightNode _node;
    private readonly SharedVector _vector;
    private readonly SemaphoreSlim _turn;

    private LightParty(LightNode node, SharedVector vector, SemaphoreSlim turn)
    {
        (_node, _vector, _turn) = (node, vector, turn);
        Work = node.ListenAsync(TakeAsync);
    }

    /// <summary>Until the run is over.</summary>
    public Task Work { get; }

    /// <param name="server">Which server to join.</param>
    /// <param name="name">The node's name.</param>
    /// <param name="vector">What it sends.</param>
    /// <param name="turn">How many parties may move vectors at a time.</param>
    public static async Task<LightParty> JoinAsync(Uri server, string name, SharedVector vector, SemaphoreSlim turn) =>
        new(await LightNode.JoinAsync(server, name), vector, turn);

    public void Dispose() => _node.Dispose();

    private async Task TakeAsync(ServerMessage message)
    {
        if (message is ServerMessage.OffersPublished offers)
        {
            await _node.SayAsync(new NodeMessage.KeysEstablished(offers.Term));
        }
        else if (message is ServerMessage.RoundOpened { Spec.Round: var round })
        {
            await _turn.WaitAsync();
            try
            {
                await FetchAsync(round);
                await _node.SubmitAsync(_vector.HeaderOf(_node.Id, round), _vector.Pieces);
            }
            finally
            {
                _turn.Release();
            }
        }
    }

    private async Task FetchAsync(Round round)
    {
        using var model = _node.Server.FetchModel(new V1.ModelRequest { Round = round.Value }, _node.Call);
        while (await model.ResponseStream.MoveNext(CancellationToken.None))
        {
        }
    }
}
