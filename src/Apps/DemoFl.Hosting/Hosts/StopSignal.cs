using System.Runtime.InteropServices;

namespace DemoFl.Hosting;

/// <summary>
/// Ctrl-C and SIGTERM as a token. A child process stops when its standard input ends instead: its parent, which a terminal's Ctrl-C reaches
/// too, decides in which order things stop, and when the parent dies, so does the child.
/// SIGTERM, which a service manager sends, leaves time for what is under way; everything else, and a second signal, does not.
/// </summary>
internal sealed class StopSignal : IDisposable
{
    private static volatile bool _hasListened;

    private readonly CancellationTokenSource _source = new();
    private readonly CancellationTokenSource _hurry = new();
    private readonly IDisposable[] _registrations;
    private readonly bool _watchInput;

    public StopSignal(bool watchInput)
    {
        _watchInput = watchInput;
        var context = CommandContext.Current;
        _registrations = context.OwnsProcess
            ? [PosixSignalRegistration.Create(PosixSignal.SIGINT, On), PosixSignalRegistration.Create(PosixSignal.SIGTERM, On)]
            : [context.Interrupt.Register(StopAtOnce)];
        _hasListened = true;
        if (watchInput)
        {
            new Thread(WatchInput) { IsBackground = true, Name = "parent watch" }.Start();
        }
    }

    /// <summary>Stops at once when a token is cancelled, and leaves the signals alone.</summary>
    public StopSignal(CancellationToken stop) => _registrations = [stop.Register(StopAtOnce)];

    /// <summary>Whether this process has created an instance. No instance learns of a signal that came before.</summary>
    public static bool HasListened => _hasListened;

    /// <summary>Stop.</summary>
    public CancellationToken Token => _source.Token;

    /// <summary>Stop at once; cancelled before <see cref="Token"/>, or after it by somebody who does not want to wait.</summary>
    public CancellationToken Hurry => _hurry.Token;

    public void Dispose()
    {
        foreach (var registration in _registrations)
        {
            registration.Dispose();
        }
    }

    private void On(PosixSignalContext context)
    {
        context.Cancel = true;
        if (_watchInput && context.Signal != PosixSignal.SIGTERM)
        {
            return;
        }

        if (context.Signal != PosixSignal.SIGTERM || _source.IsCancellationRequested)
        {
            _hurry.Cancel();
        }

        _source.Cancel();
    }

    private void WatchInput()
    {
        while (CommandContext.Current.Input.Read() >= 0)
        {
        }

        StopAtOnce();
    }

    private void StopAtOnce()
    {
        _hurry.Cancel();
        _source.Cancel();
    }
}
