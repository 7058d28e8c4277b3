namespace DemoFl.Protocol;

/// <summary>The wait for named sites before a run begins. It starts once enough others are there, and happens only once.</summary>
internal sealed class ExpectedSites(Membership members)
{
    private CoordinatorInput.SitesExpected? _expected;
    private bool _isOver;

    /// <summary>The end of the wait; null before it starts, after it, and without a limit.</summary>
    public TimeSpan? Deadline { get; private set; }

    /// <summary>The length of the wait if it started now; null without a limit.</summary>
    public TimeSpan? ComingWait => IsAnyMissing ? _expected!.Patience : TimeSpan.Zero;

    /// <summary>The sites that are awaited without a limit.</summary>
    public ValueList<string> Required => _expected is { Patience: null } ? _expected.Names : default;

    /// <summary>Those of them that hold up the run's beginning.</summary>
    public ValueList<string> Absent =>
        _isOver || Required.Count == 0 ? default : new(Required.Except(members.Unsorted.Select(member => member.Name)));

    private bool IsAnyMissing =>
        !_isOver && _expected is not null && _expected.Names.Except(members.Unsorted.Select(member => member.Name)).Any();

    public void Step(CoordinatorInput input, TimeSpan now)
    {
        _expected = input as CoordinatorInput.SitesExpected ?? _expected;
        if (Deadline <= now)
        {
            End();
        }
    }

    /// <summary>Whether a run that has enough nodes still waits.</summary>
    public bool AreAwaited(TimeSpan now)
    {
        if (!IsAnyMissing)
        {
            End();
            return false;
        }

        Deadline ??= now + ComingWait;
        return true;
    }

    private void End()
    {
        _isOver = true;
        Deadline = null;
    }
}
