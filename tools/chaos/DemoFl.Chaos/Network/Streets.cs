using System.Net;

namespace DemoFl.Chaos.Network;

/// <summary>A way from each institution, or server among several, to each other, which can be cut; its other end is known once that one listens.</summary>
internal sealed class Streets : IAsyncDisposable
{
    /// <summary>Where nobody listens.</summary>
    public static readonly IPEndPoint Nowhere = new(IPAddress.Loopback, 1);

    private readonly TcpFaultProxy[,] _ways;
    private readonly int _count;

    public Streets(int institutions)
    {
        (_count, _ways) = (institutions, new TcpFaultProxy[institutions, institutions]);
        foreach (var (from, to) in All)
        {
            _ways[from, to] = TcpFaultProxy.Start(Nowhere);
        }
    }

    private IEnumerable<(int From, int To)> All =>
        Enumerable.Range(0, _count).SelectMany(from => Enumerable.Range(0, _count).Where(to => to != from).Select(to => (from, to)));

    /// <summary>Where one finds another; its own place in its own list means nothing to it.</summary>
    public Uri AddressOf(int from, int to) => new($"https://{(from == to ? Nowhere : _ways[from, to].Address)}");

    /// <summary>An institution listens, or listens elsewhere.</summary>
    public void Lead(int to, int port)
    {
        foreach (var (from, _) in All.Where(w => w.To == to))
        {
            _ways[from, to].Target = new IPEndPoint(IPAddress.Loopback, port);
        }
    }

    /// <summary>Nothing passes between the two any more.</summary>
    public void Cut(int one, int other)
    {
        CutOneWay(one, other);
        CutOneWay(other, one);
    }

    /// <summary>One cannot call the other any more, who still can.</summary>
    public void CutOneWay(int from, int to)
    {
        _ways[from, to].IsRefusing = true;
        _ways[from, to].ResetAll();
    }

    /// <summary>As <see cref="CutOneWay"/>, but nobody is told: what is sent goes nowhere.</summary>
    public void StallOneWay(int from, int to) => _ways[from, to].Stall();

    /// <summary>These are cut off from all others, and not from each other.</summary>
    public void CutOff(params int[] few) => OverBorders(few, Cut);

    /// <summary>As <see cref="CutOff"/>, but nobody is told: what is sent goes nowhere.</summary>
    public void Stall(params int[] few) => OverBorders(few, (one, other) =>
    {
        StallOneWay(one, other);
        StallOneWay(other, one);
    });

    public void Heal()
    {
        foreach (var (from, to) in All)
        {
            _ways[from, to].Heal();
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(All.Select(w => _ways[w.From, w.To].DisposeAsync().AsTask()));

    private void OverBorders(int[] few, Action<int, int> change)
    {
        foreach (int one in few)
        {
            foreach (int other in Enumerable.Range(0, _count).Except(few))
            {
                change(one, other);
            }
        }
    }
}
