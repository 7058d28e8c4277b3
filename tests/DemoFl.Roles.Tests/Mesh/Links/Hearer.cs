using DemoFl.Identity;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace DemoFl.Mesh.Tests.Links;

/// <summary>An institution that hears everybody out and says nothing but that.</summary>
internal sealed class Hearer : V1.Institution.InstitutionBase, IAsyncDisposable
{
    private WebApplication _web = null!;

    /// <summary>What it was told, in order.</summary>
    public EventLog<Word> Words { get; } = new();

    public Peer Peer { get; private set; } = null!;

    /// <summary>Whether it states its protocol version.</summary>
    public bool StatesVersion { get; set; } = true;

    public static async Task<Hearer> StartAsync(string name)
    {
        var hearer = new Hearer();
        hearer._web = await LocalWeb.StartAsync(web => web.MapGrpcService<Hearer>(), services => services.AddSingleton(hearer).AddGrpc());
        using var key = IdentityKey.Create();
        hearer.Peer = new Peer(name, new Uri(hearer._web.Urls.First()), key.PublicKey);
        return hearer;
    }

    public override async Task Speak(IAsyncStreamReader<Word> requestStream, IServerStreamWriter<Heard> responseStream, ServerCallContext context)
    {
        await context.WriteResponseHeadersAsync(StatesVersion ? new Metadata { { VersionHeader.Name, VersionHeader.Value } } : []);
        await responseStream.WriteAsync(new Heard());
        while (await requestStream.MoveNext(context.CancellationToken))
        {
            Words.Add(requestStream.Current);
        }
    }

    /// <summary>Never comes to it.</summary>
    public override Task Fetch(ParametersRequest request, IServerStreamWriter<VectorFrame> responseStream, ServerCallContext context) =>
        Task.Delay(Timeout.InfiniteTimeSpan, context.CancellationToken);

    public ValueTask DisposeAsync() => _web.DisposeAsync();
}
