using DemoFl.Diagnostics;
using Grpc.HealthCheck;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace DemoFl.Cli.Tests;

/// <summary>The command beside a server or a package of another protocol version.</summary>
public sealed class ProtocolVersionTests
{
    [Fact]
    public async Task JobList_AtAServerThatStatesNoVersion_NamesTheUpgrade()
    {
        var health = new HealthServiceImpl();
        health.SetStatus("", Grpc.Health.V1.HealthCheckResponse.Types.ServingStatus.Serving);
        await using var server = await LocalWeb.StartAsync(
            web => web.MapGrpcService<HealthServiceImpl>(),
            services => services.AddSingleton(health).AddGrpc()
        );

        var (exitCode, _, error) = await ConsoleRun.InvokeAsync("job", "list", "--server", server.Urls.First());

        Assert.Equal(ExitCode.Refused, exitCode);
        Assert.Contains("states none. Upgrade DemoFl at the server", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--package-protocol=0", "the Python or R package")]
    [InlineData("--package-protocol=900", "the program")]
    public async Task Run_ForAPackageOfAnotherVersion_NamesTheUpgrade(string options, string outdated)
    {
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync($"run --dry-run --json {options}".Split(' '));

        Assert.Equal(ExitCode.Usage, exitCode);
        Assert.Contains($"Upgrade DemoFl at {outdated}.", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("DEMOFL_PYTHON", "--diagnostics=json", true)]
    [InlineData("R_HOME", "--diagnostics=json", true)]
    [InlineData("DEMOFL_PYTHON", "--diagnostics json", false)]
    [InlineData("EDITOR", "--diagnostics=json", false)]
    public async Task JobSubmit_WithoutAVersion_IsRefusedOnlyForAPackage(string variable, string ending, bool isPackage)
    {
        CommandContext.Current = CommandContext.Current with { OwnVariables = new Dictionary<string, string> { [variable] = "set" } };

        var (_, _, error) = await ConsoleRun.InvokeAsync($"job submit absent.yaml --json {ending}".Split(' '));

        Assert.Contains(isPackage ? "Upgrade DemoFl at the Python or R package." : "absent.yaml", error, StringComparison.Ordinal);
    }
}
