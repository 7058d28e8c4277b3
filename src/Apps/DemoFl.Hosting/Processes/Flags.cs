namespace DemoFl.Hosting;

/// <summary>Options that the program passes to a child process or looks up. The parser declares them by these names.</summary>
internal static class Flags
{
    public const string Allow = "--allow";
    public const string AllowPlain = "--allow-plain";
    public const string ApproveRoster = "--approve-roster";
    public const string Cluster = "--cluster";
    public const string ClusterPort = "--cluster-port";
    public const string Config = "--config";
    public const string Count = "--count";
    public const string Data = "--data";
    public const string Dither = "--dither";
    public const string ExitWithInput = "--exit-with-input";
    public const string FederationKey = "--federation-key";
    public const string Folder = "--folder";
    public const string ForwardDiagnostics = "--forward-diagnostics";
    public const string SharesTestTable = "--shares-test-table";
    public const string GivenKeys = "--given-keys";
    public const string HttpPort = "--http-port";
    public const string Index = "--index";
    public const string Json = "--json";
    public const string KeepCheckpoints = "--keep-checkpoints";
    public const string Key = "--key";
    public const string Keys = "--keys";
    public const string Listen = "--listen";
    public const string LocalRun = "--local-run";
    public const string Log = "--log";
    public const string MinK = "--min-k";
    public const string MinLeaders = "--min-leaders";
    public const string MinRows = "--min-rows";
    public const string Name = "--name";
    public const string NoBook = "--no-book";
    public const string NoData = "--no-data";
    public const string NoLog = "--no-log";
    public const string Partition = "--partition";
    public const string PartitionSeed = "--partition-seed";
    public const string Parts = "--parts";
    public const string Peers = "--peers";
    public const string Policy = "--policy";
    public const string Port = "--port";
    public const string Proxy = "--proxy";
    public const string Resume = "--resume";
    public const string RequireApproval = "--require-approval";
    public const string Roster = "--roster";
    public const string Server = "--server";
    public const string ServerFromInput = "--server-from-input";
    public const string Set = "--set";
    public const string State = "--state";
    public const string Threads = "--threads";
    public const string TlsCa = "--tls-ca";
    public const string TlsCert = "--tls-cert";
    public const string TlsKey = "--tls-key";
    public const string TokenFile = "--token-file";
    public const string Trainer = "--trainer";
    public const string WaitForAll = "--wait-for-all";

    /// <summary>The hidden option of <c>node</c> for <see cref="Nodes.NodeHost.Beside"/>.</summary>
    public const string Beside = "--beside";

    /// <summary>The hidden option of <c>server</c> and <c>node</c>. It is no job key, because only a node's owner may choose it.</summary>
    public const string Repeatable = "--repeatable";
}
