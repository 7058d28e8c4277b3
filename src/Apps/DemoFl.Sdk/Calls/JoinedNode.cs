using DemoFl.Hosting.Kits;
using DemoFl.Hosting.Nodes;
using DemoFl.Identity;
using DemoFl.Protocol;
using DemoFl.Sites;

namespace DemoFl.Sdk;

/// <summary>One party's node at a server, as <c>demofl node</c> runs it. In a service it stays for one job after another.</summary>
internal sealed class JoinedNode(LibraryCall call, Party party, JoinOptions options)
{
    private readonly Trainers _trainers = new(call, [party]) { AcceptsFailures = options.AcceptFailures ?? call.IsService };
    private string? _model;

    /// <inheritdoc cref="NodeHost.Started"/>
    public Action Started { get; init; } = () => { };

    /// <inheritdoc cref="NodeHost.Probe"/>
    public Action<Func<string?>> Probe { get; init; } = _ => { };

    public async Task<FederationResult> RunAsync()
    {
        var data = OptionValues.Data(options.Dataset ?? DataSettings.Unnamed, party.Data, Environment.ProcessorCount);
        var settings = new OwnerSettings(OptionValues.FullPath(options.KeysFolder))
        {
            PolicyFile = OptionValues.FullPath(options.PolicyFile),
            State = OptionValues.FullPath(options.StateFolder),
        };
        using var owner = settings.Read(party.Name, data);
        (bool Succeeded, string Reason) outcome;
        try
        {
            outcome = (await HostOf(owner, data).RunAsync(call.Loggers, call.Token))[0];
        }
        finally
        {
            await _trainers.IdleAsync();
        }

        if (!outcome.Succeeded)
        {
            throw new CliException($"The run failed: {outcome.Reason.TrimEnd('.')}.", inner: call.TrainerFailure);
        }

        var result = new FederationResult(call, succeeded: true, outcome.Reason).WithModel(_model);
        _trainers.Load(result.Model);
        return result;
    }

    private NodeHost HostOf(DataOwner owner, DataSettings data)
    {
        bool keepsTrying = options.ConnectTimeout == Timeout.InfiniteTimeSpan;
        if (options.ConnectTimeout < TimeSpan.Zero && !keepsTrying)
        {
            throw new CliException("JoinOptions.ConnectTimeout is negative. Give a duration, or Timeout.InfiniteTimeSpan.");
        }

        var trust = TrustFiles.Read(
            OptionValues.FullPath(options.RosterFile),
            OptionValues.FullPath(options.FederationKeyFile),
            () => owner.Rosters,
            options.ApproveRoster
        );
        var servers = OptionValues.Servers(options.Server);
        var lines = new NodeLines(new LineWriter(Report));
        return new NodeHost(servers, party.Name, owner, data, trust, lines)
        {
            Proxy = OptionValues.Proxy(options.Proxy),
            TlsAuthority = OptionValues.FullPath(options.TlsCaFile) is { } authority
                ? ServerTrust.Follow(authority, FileWarnings.For(authority))
                : null,
            Insecure = options.Insecure,
            TrustsFirstUse = options.TrustOnFirstUse,
            Token = options.Token ?? "",
            Floors = new NodePolicy(options.MinLeaders, options.MinK, options.AllowPlain),
            Allowed = OwnerSettings.KnownTasks([.. options.Allow]),
            MinRows = OptionValues.InRange("--min-rows", options.MinRows, 1, int.MaxValue),
            RequiresApproval = options.RequireApproval,
            TrainsUnasked = options.TrainUnasked,
            KeepsModels = options.KeepModel ?? !call.IsService,
            Stays = call.IsService,
            KeepsTrying = keepsTrying,
            Patience = options.ConnectTimeout,
            OwnTrainers = _trainers.ByParty,
            OwnFunctions = Sites.FunctionsOf(party, call)?.For,
            OwnMarks = Sites.FunctionsOf(party, call)?.Marks,
            ExportsTelemetry = false,
            Probe = Probe,
            RunEnded = Report,
            ModelSaved = (name, path) =>
            {
                _model = path;
                Report($"{name}: saved the model as {path}");
            },
            Started = () =>
            {
                TrustWarning.Write(trust);
                WarnOfUnusedKit();
                Started();
            },
        };
    }

    private void WarnOfUnusedKit()
    {
        var unused = new UnusedKitSettings(party.Name, new NodePolicy(options.MinLeaders, options.MinK), options.MinRows)
        {
            HasPolicy = options.PolicyFile is not null,
            RequiresApproval = options.RequireApproval,
            ApprovesRoster = options.ApproveRoster,
        };
        DiagnosticSink.Report(unused.WarningFor(OptionValues.FullPath(options.RosterFile)));
    }

    private void Report(string line) => call.Report(new(call.Names.In(line)));
}
