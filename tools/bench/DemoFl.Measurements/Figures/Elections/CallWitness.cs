using System.Diagnostics;
using DemoFl.Tests;
using DemoFl.V1;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Measurements.Figures.Elections;

/// <summary>
/// Hears what institutions in this process say to each other, and what their nodes and the coordinator do: the runtime tells of every call that comes in, and the
/// streams of these are replaced by ones that read along.
/// </summary>
internal sealed class CallWitness : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IDisposable
{
    private const string Hosting = "Microsoft.AspNetCore";
    private const string Calls = "Microsoft.AspNetCore.Hosting.HttpRequestIn";

    private readonly ReservedPorts _ports;
    private readonly Action<object, IMessage, int> _told;
    private readonly List<IDisposable> _subscriptions = [];

    /// <param name="ports">On which they listen.</param>
    /// <param name="told">The call, a message in it, and its bytes. From several threads.</param>
    public CallWitness(ReservedPorts ports, Action<object, IMessage, int> told)
    {
        (_ports, _told) = (ports, told);
        _subscriptions.Add(DiagnosticListener.AllListeners.Subscribe(this));
    }

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == Hosting)
        {
            lock (_subscriptions)
            {
                _subscriptions.Add(value.Subscribe(this, name => name.StartsWith(Calls, StringComparison.Ordinal)));
            }
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is not { Key: $"{Calls}.Start", Value: HttpContext http } || !_ports.Contains(http.Connection.LocalPort))
        {
            return;
        }

        switch (http.Request.Path.Value)
        {
            case "/demofl.v1.Institution/Speak":
                http.Request.Body = Beside(http.Request.Body, Word.Parser, http);
                break;
            case "/demofl.v1.Coordinator/Attend":
                http.Request.Body = Beside(http.Request.Body, NodeFrame.Parser, http);
                http.Response.Body = Beside(http.Response.Body, ServerFrame.Parser, http);
                break;
        }
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    public void Dispose()
    {
        lock (_subscriptions)
        {
            _subscriptions.ForEach(s => s.Dispose());
        }
    }

    private ReadAlongStream Beside(Stream stream, MessageParser parser, object call) => new(stream, parser, (message, bytes) => _told(call, message, bytes));
}
