namespace DemoFl.Learning;

/// <summary>
/// A thread that helps one team after the other and sleeps between them. The process keeps them for a while. They are not the pool's:
/// whoever trains beside a server keeps that one answering.
/// </summary>
internal sealed class Helper
{
    private static readonly IdleThreads<Helper> Idle = new();

    private readonly object _calls = new();
    private readonly ThreadMemory _memory = new();
    private Team? _team;

    private Helper() => new Thread(Work) { IsBackground = true, Name = "training" }.Start();

    /// <summary>Sends an idle helper to the team, or a new one.</summary>
    public static Helper Call(Team team)
    {
        var helper = Idle.Pop() ?? new Helper();
        lock (helper._calls)
        {
            helper._team = team;
            Monitor.Pulse(helper._calls);
        }

        return helper;
    }

    /// <summary>Lets it go, whether or not it has come yet. A part that it has begun it still finishes.</summary>
    public void Dismiss()
    {
        Volatile.Write(ref _team, null);
        Idle.Push(this);
    }

    private void Work()
    {
        while (true)
        {
            lock (_calls)
            {
                while (_team is null)
                {
                    if (!Idle.Wait(this, _calls)) return;
                }
            }

            var idle = default(SpinWait);
            while (Volatile.Read(ref _team) is { } team)
            {
                if (team.TryDoPart(_memory)) idle.Reset();
                else idle.SpinOnce(sleep1Threshold: -1);
            }
        }
    }
}
