using DemoFl.Measurements.Bench.Sharing;

namespace DemoFl.Measurements.Tests.Bench;

[Long]
public sealed class CipherRateTests
{
    [Theory]
    [InlineData("no-such-program")]
    [InlineData("whoami")]
    public void Of_WithoutOpenssl_TakesThePlatformsAes(string program)
    {
        Assert.All([CipherRate.OfKeystream(isQuick: true, program), CipherRate.OfSealing(isQuick: true, program)], rate =>
        {
            Assert.Equal("platform AES", rate.Maker);
            Assert.True(rate.BytesPerSecond() > 0);
        });
    }
}
