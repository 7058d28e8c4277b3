using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace DemoFl.Sdk;

/// <summary>Runs a federation in this process, joins one, or adds a node or a server to a Generic Host. Thread-safe.</summary>
public static class Federation
{
    /// <summary>Runs a job with a server and the parties' nodes in this process, and the same protocol as across machines.</summary>
    /// <param name="parties">At least three, with different names.</param>
    /// <param name="job">The job; null for the defaults.</param>
    /// <param name="options">The run's folder and other options; null for the defaults.</param>
    /// <param name="progress">Receives events in order, and none after the call has ended.</param>
    /// <param name="cancellationToken">Stops the run. One with a folder can be resumed.</param>
    /// <exception cref="FederationException">The input is invalid, or the run failed. A trainer's exception is the inner one.</exception>
    public static Task<FederationResult> RunAsync(
        IEnumerable<Party> parties,
        JobOptions? job = null,
        LocalRunOptions? options = null,
        IProgress<FederationProgress>? progress = null,
        CancellationToken cancellationToken = default
    ) => RunLocally(parties, job, options, simulates: false, progress, cancellationToken);

    /// <summary>
    /// Computes the models of <see cref="RunAsync"/> quickly, without a server, nodes or masks. It protects nothing, so use it for
    /// experiments on data that you hold yourself. It takes jobs of training and trees, and refuses the options of the protocol.
    /// </summary>
    /// <inheritdoc cref="RunAsync"/>
    public static Task<FederationResult> SimulateAsync(
        IEnumerable<Party> parties,
        JobOptions? job = null,
        LocalRunOptions? options = null,
        IProgress<FederationProgress>? progress = null,
        CancellationToken cancellationToken = default
    ) => RunLocally(parties, job, options, simulates: true, progress, cancellationToken);

    /// <summary>Takes part in one job of a server. The result has the final model and the node's warnings, but no history.</summary>
    /// <param name="party">The node's name, and its trainer or table.</param>
    /// <param name="options">The server, and the owner's files and limits.</param>
    /// <param name="progress">Receives events in order, and none after the call has ended.</param>
    /// <param name="cancellationToken">Leaves the federation.</param>
    /// <exception cref="FederationException">No server answers, either side refuses, or the trainer or the job failed.</exception>
    public static Task<FederationResult> JoinAsync(
        Party party,
        JoinOptions options,
        IProgress<FederationProgress>? progress = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(party);
        ArgumentNullException.ThrowIfNull(options);
        var call = new LibraryCall(JoinOptions.Names, options.LoggerFactory)
        {
            IgnoredCodes = [.. options.IgnoreWarnings],
            FailsOnWarning = options.FailOnWarning,
        };
        return call.RunAsync(new JoinedNode(call, party, options.Copy()).RunAsync, progress, cancellationToken);
    }

    /// <summary>
    /// Adds a node that takes part in one job after another until the host stops, and the health check <c>demofl-node-NAME</c>.
    /// Its <see cref="JoinOptions"/> are named options, under the node's name.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The party's name.</param>
    /// <param name="party">Makes the party when the host starts.</param>
    /// <returns>The builder on which to configure or bind the options.</returns>
    public static OptionsBuilder<JoinOptions> AddDemoFlNode(
        this IServiceCollection services,
        string name,
        Func<IServiceProvider, Party> party
    )
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(party);
        Add(services, $"demofl-node-{name}", provider => new NodeService(
            name,
            party(provider),
            OptionsOf<JoinOptions>(provider, name),
            provider.GetRequiredService<ILoggerFactory>()
        ));
        return services.AddOptions<JoinOptions>(name);
    }

    /// <summary>Adds a server that runs the jobs of a <see cref="FederationClient"/>, and the health check <c>demofl-server</c>.</summary>
    /// <returns>The builder on which to configure or bind the options.</returns>
    public static OptionsBuilder<FederationServerOptions> AddDemoFlServer(this IServiceCollection services)
    {
        Add(services, "demofl-server", provider => new ServerService(
            OptionsOf<FederationServerOptions>(provider, Options.DefaultName),
            provider.GetRequiredService<ILoggerFactory>()
        ));
        return services.AddOptions<FederationServerOptions>();
    }

    private static Task<FederationResult> RunLocally(
        IEnumerable<Party> parties,
        JobOptions? job,
        LocalRunOptions? options,
        bool simulates,
        IProgress<FederationProgress>? progress,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(parties);
        Party[] all = [.. parties];
        if (all is [] || Array.Exists(all, party => party is null))
        {
            throw new ArgumentException("The list of parties is empty or holds null. Give a Party for each.", nameof(parties));
        }

        job = job?.Copy() ?? new JobOptions();
        options = options?.Copy() ?? new LocalRunOptions();
        var call = new LibraryCall(LocalRunOptions.Names, options.LoggerFactory)
        {
            IgnoredCodes = [.. options.IgnoreWarnings],
            FailsOnWarning = options.FailOnWarning,
        };
        return call.RunAsync(
            () => new InProcessRun(call, all, options) { Simulates = simulates }.RunAsync(job),
            progress,
            cancellationToken
        );
    }

    private static T OptionsOf<T>(IServiceProvider provider, string name) => provider.GetRequiredService<IOptionsMonitor<T>>().Get(name);

    private static void Add(IServiceCollection services, string key, Func<IServiceProvider, RoleService> make)
    {
        if (services.Any(service => service.ServiceType == typeof(RoleService) && key.Equals(service.ServiceKey)))
        {
            throw new InvalidOperationException($"The host already has {key}. Add one server, and give each node its own name.");
        }

        services
            .AddLogging()
            .AddKeyedSingleton(key, (provider, _) =>
            {
                var service = make(provider);
                var onFailure = provider.GetRequiredService<IOptions<HostOptions>>().Value.BackgroundServiceExceptionBehavior;
                service.StopsHost = onFailure == BackgroundServiceExceptionBehavior.StopHost;
                return service;
            });
        services.AddSingleton<IHostedService>(Find);
        services.AddHealthChecks().Add(new(key, Find, failureStatus: null, tags: ["ready"]));

        RoleService Find(IServiceProvider provider) => provider.GetRequiredKeyedService<RoleService>(key);
    }
}
