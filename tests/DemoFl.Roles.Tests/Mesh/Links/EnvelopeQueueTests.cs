using DemoFl.Mesh.Links;
using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Mesh.Tests.Links;

public sealed class EnvelopeQueueTests
{
    private readonly List<string> _sent = [];
    private readonly List<string> _back = [];
    private readonly HashSet<string> _reached = ["b", "c"];

    [Fact]
    public void Post_WhileThereIsNoWay_WaitsForOneInOrder()
    {
        var queue = New(TimeSpan.MaxValue);
        _reached.Remove("b");
        queue.Post(To("b", "1"));
        queue.Post(To("c", "2"));
        queue.Post(To("b", "3"));
        Assert.Equal(["2"], _sent);

        _reached.Add("b");
        queue.Post(To("b", "4"));
        Assert.Equal(["2"], _sent);
        queue.Deliver();
        Assert.Equal(["2", "1", "3", "4"], _sent);
        Assert.Empty(_back);
    }

    [Fact]
    public void TakeBack_WhatABrokenWayHadNotDelivered_GoesBeforeWhatWaits()
    {
        var queue = New(TimeSpan.MaxValue);
        _reached.Remove("b");
        queue.Post(To("b", "3"));
        queue.TakeBack(() =>
        {
            _reached.Add("b");
            return [To("b", "1"), To("b", "2")];
        });

        Assert.Equal(["1", "2", "3"], _sent);
    }

    [Fact]
    public void GiveBack_WhatHasWaitedForTooLong_ComesBack()
    {
        var queue = New(TimeSpan.Zero);
        _reached.Remove("b");
        queue.Post(To("b", "1"));
        queue.GiveBack();
        _reached.Add("b");
        queue.Post(To("b", "2"));

        Assert.Equal(["1"], _back);
        Assert.Equal(["2"], _sent);
    }

    private static Passage To(string receiver, string content) =>
        new() { From = ByteString.CopyFromUtf8("a"), To = ByteString.CopyFromUtf8(receiver), Content = ByteString.CopyFromUtf8(content) };

    private EnvelopeQueue New(TimeSpan patience) => new(Send, passage => _back.Add(passage.Content.ToStringUtf8()), patience, TimeProvider.System);

    private bool Send(Passage passage)
    {
        bool reached = _reached.Contains(passage.To.ToStringUtf8());
        _sent.AddRange(reached ? [passage.Content.ToStringUtf8()] : []);
        return reached;
    }
}
