using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace DemoFl.Hosting.Output;

/// <summary>Log lines go to standard error, one line each, so that standard output stays for results.</summary>
internal static class ConsoleLog
{
    public static Action<ILoggingBuilder> At(LogLevel level)
    {
        var error = CommandContext.Current.Error;
        return logging => WithoutFramework(logging.SetMinimumLevel(level)).Services.AddSingleton<ILoggerProvider>(
            services => new LineLoggers(error, new LineFormatter(services.GetRequiredService<IOptions<LoggerFilterOptions>>())));
    }

    /// <summary>Leaves out the routine entries of ASP.NET Core and gRPC.</summary>
    public static ILoggingBuilder WithoutFramework(ILoggingBuilder logging) => logging
        .AddFilter("Microsoft", LogLevel.Warning)
        .AddFilter("Grpc", LogLevel.Warning)

        // A host that cannot start throws, too, and the command says why in one line.
        .AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.Critical);
}
