using System.Collections.Concurrent;
using DemoFl.Market;

namespace DemoFl.Marketplace.Desk;

/// <summary>Failure detector for members. A running member nearly always has a long poll open. Thread-safe.</summary>
internal sealed class MemberPresence(TimeSpan patience, TimeProvider clock)
{
    private readonly ConcurrentDictionary<Account, (int Open, long Last)> _calls = [];
    private readonly long _started = clock.GetTimestamp();

    public TimeSpan Patience => patience;

    /// <summary>Interval at which absences are checked, and after which a member is shown as offline.</summary>
    public TimeSpan Interval => patience / 12;

    public void Enter(Account member) => Count(member, 1);

    public void Touch(Account member) => Count(member, 0);

    public void Leave(Account member) => Count(member, -1);

    public bool IsAbsent(Account member) => SilenceOf(member) > patience;

    /// <summary>Time since the member's last call ended, or since the server started.</summary>
    public TimeSpan SilenceOf(Account member) =>
        _calls.GetValueOrDefault(member, (0, _started)) is (0, var last) ? clock.GetElapsedTime(last) : TimeSpan.Zero;

    private void Count(Account member, int change) =>
        _calls.AddOrUpdate(member, (change, clock.GetTimestamp()), (_, calls) => (calls.Open + change, clock.GetTimestamp()));
}
