using DemoFl.Relay.Peers;
using static DemoFl.Relay.Tests.Hostile.Http2Frame;

namespace DemoFl.Relay.Tests.Hostile;

/// <summary>Kestrel ends a connection whose reset calls pile up beyond its limit of streams. A low limit makes that certain.</summary>
public abstract class RapidResetContract(bool useTls) : HostileContract(useTls)
{
    private const string Attend = "/demofl.v1.Coordinator/Attend";

    private protected override HostLimits Limits => new() { MaxStreamsPerConnection = 10 };

    [Fact]
    public async Task RapidReset_OfThousandsOfCalls_EndsTheConnection()
    {
        await using var connection = await RawConnection.GreetAsync(Address);
        for (int batch = 0, stream = 1; batch < 200; batch++)
        {
            var frames = new List<byte>();
            for (int i = 0; i < 50; i++, stream += 2)
            {
                frames.AddRange(Of(Headers, EndHeaders, stream, CallHeaders(Address.Scheme, Attend)));
                frames.AddRange(Of(RstStream, 0, stream, Number(Cancel)));
            }

            if (!await connection.SayAsync([.. frames]))
            {
                break;
            }
        }

        await connection.EndingAsync();
        await Server.AuditedAsync("limit_reached", "");
        await Alice.AssertServedAsync();
    }
}

public sealed class H2cRapidResetTests() : RapidResetContract(useTls: false);

public sealed class TlsRapidResetTests() : RapidResetContract(useTls: true);
