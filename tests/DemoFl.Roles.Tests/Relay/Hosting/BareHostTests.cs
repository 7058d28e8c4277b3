using DemoFl.Relay.Hosting;
using Microsoft.Extensions.Configuration;

namespace DemoFl.Relay.Tests.Hosting;

public sealed class BareHostTests
{
    [Fact]
    public void CreateBuilder_Always_ReadsNeitherFilesNorTheEnvironment()
    {
        var builder = BareHost.CreateBuilder();
        Assert.Empty(((IConfigurationBuilder)builder.Configuration).Sources.OfType<FileConfigurationSource>());
        Assert.NotNull(Environment.GetEnvironmentVariable("PATH"));
        Assert.Null(builder.Configuration["PATH"]);
        Assert.Equal(
            Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory),
            Path.TrimEndingDirectorySeparator(builder.Environment.ContentRootPath)
        );
    }
}
