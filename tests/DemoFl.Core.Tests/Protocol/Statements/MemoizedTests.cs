namespace DemoFl.Protocol.Tests.Statements;

/// <summary>A record's cached digest must not carry over to a modified copy.</summary>
public sealed class MemoizedTests
{
    [Fact]
    public void Digest_OfAChangedCopy_IsItsOwn()
    {
        var first = Known.Spec;
        var later = Known.Spec with { KMin = Known.Spec.KMin + 1 };
        var digest = first.Digest;
        var copy = first with { KMin = first.KMin + 1 };
        Assert.Equal(later.Digest, copy.Digest);
        Assert.NotEqual(digest, copy.Digest);
        Assert.Equal(digest, first.Digest);
    }

    [Fact]
    public void Equals_WithADigestAndWithout_IsTheSame()
    {
        var asked = Known.Spec with { KMin = 4 };
        var fresh = Known.Spec with { KMin = 4 };
        _ = asked.Digest;
        Assert.Equal(fresh, asked);
        Assert.Equal(fresh.GetHashCode(), asked.GetHashCode());
    }
}
