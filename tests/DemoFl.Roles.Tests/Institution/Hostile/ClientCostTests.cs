using Grpc.Net.Client;

namespace DemoFl.Institution.Tests.Hostile;

/// <summary>
/// A hostile 64 KiB response from a server or trainer costs a guarded client little. GuardedClientTests checks that every product client is
/// guarded.
/// </summary>
[Collection(nameof(AloneCollection))]
[Long]
public sealed class ClientCostTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Answer_ToAnyMethodOfAnyClient_CostsLittle()
    {
        await using var server = await ByzantineServer.StartAsync();
        using var channel = GrpcChannel.ForAddress(server.Address);
        var invoker = new GuardedInvoker(channel);
        foreach (var client in GeneratedCalls.All().GroupBy(c => c.Method.ServiceName))
        {
            var most = default(Cost);
            int frames = 0;
            foreach (var (method, response, callAsync) in client)
            {
                foreach (var (name, bytes) in CostlyFrames.Of(response))
                {
                    server.Answer = bytes;
                    var cost = await Cost.OfAsync(async () =>
                        Assert.True(
                            await Record.ExceptionAsync(() => callAsync(invoker))
                                is null
                                    or RpcException { StatusCode: StatusCode.Internal },
                            name
                        )
                    );
                    cost.AssertLittle($"{method.FullName}, {name}");
                    most = most.Or(cost);
                    frames++;
                }
            }

            output.WriteLine($"{client.Key}: {frames} answers, at most {most}");
        }
    }
}
