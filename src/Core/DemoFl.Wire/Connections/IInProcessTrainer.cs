using DemoFl.V1;

namespace DemoFl.Wire.Connections;

/// <summary>The trainer contract without a connection. The node checks its answers like any others.</summary>
internal interface IInProcessTrainer
{
    /// <summary>The party's name, which stands for the address in messages.</summary>
    string Name { get; }

    Task<TrainerDescription> DescribeAsync(DescribeRequest request, CancellationToken cancellation);

    /// <summary>A round's exchange, which fails with an <c>RpcException</c> as a remote call does.</summary>
    DirectExchange ExchangeWithin(TimeSpan deadline);

    /// <summary>Takes the reason why the node cannot use an answer.</summary>
    void Rejected(Protocol.DeclineCause cause, string reason);
}

/// <summary>Passes a model to a trainer and takes its answer, without streaming them. Returns null if the trainer needs a stream.</summary>
internal delegate Task<TrainSummary?> DirectExchange(
    TrainHeader header,
    ReadOnlyMemory<float> model,
    Memory<float> answer,
    CancellationToken cancellation
);
