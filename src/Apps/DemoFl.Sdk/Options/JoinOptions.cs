using DemoFl.Storage;

namespace DemoFl.Sdk;

/// <summary>The options of a party's node. They mean the same as those of <c>demofl node</c>.</summary>
public sealed class JoinOptions
{
    /// <summary>The server's URL, or those of a cluster with commas between them.</summary>
    public string? Server { get; set; }

    /// <summary>The CA certificate (PEM) that verifies the server; null for the system's trust store.</summary>
    public string? TlsCaFile { get; set; }

    /// <summary>An <c>http://</c> or <c>socks5://</c> URL, or <c>none</c>; null for the environment's proxy.</summary>
    public string? Proxy { get; set; }

    /// <summary>The plain or signed roster. Without it or a federation key, keys are trusted on first use.</summary>
    public string? RosterFile { get; set; }

    /// <summary>The certificate of the CA that certifies nodes.</summary>
    public string? FederationKeyFile { get; set; }

    /// <summary>Allows connections between machines without a roster or a federation key.</summary>
    public bool TrustOnFirstUse { get; set; }

    /// <summary>Allows unencrypted connections between machines.</summary>
    public bool Insecure { get; set; }

    /// <summary>The join token, if the server asks for one.</summary>
    public string? Token { get; set; }

    /// <summary>The wait for a server that does not answer; 60 s by default. A hosted node waits without a limit.</summary>
    public TimeSpan ConnectTimeout { get; set; } = Node.NodeOptions.DefaultPatience;

    /// <summary>The folder of <c>NAME.key</c>, which is created at the first start; <c>keys</c> by default.</summary>
    public string KeysFolder { get; set; } = "keys";

    /// <summary>The folder of the node log, approvals, privacy budget and models; null for that of the keys.</summary>
    public string? StateFolder { get; set; }

    /// <summary>The owner's policy, which is reloaded between jobs.</summary>
    public string? PolicyFile { get; set; }

    /// <summary>The name under which jobs ask for the party's data; null for jobs that name no dataset.</summary>
    public string? Dataset { get; set; }

    /// <summary>The tasks that the party answers besides training.</summary>
    public IList<string> Allow { get; set; } = [];

    /// <summary>Joins a job only after its approval with <c>demofl approve</c>.</summary>
    public bool RequireApproval { get; set; }

    /// <summary>Lets a hosted node train and evaluate for any job without its approval. A finding still waits for the owner.</summary>
    public bool TrainUnasked { get; set; }

    /// <summary>Trusts the new members of a signed roster only after their approval.</summary>
    public bool ApproveRoster { get; set; }

    /// <summary>The fewest rows, over all parties, behind any exact statistic.</summary>
    public int MinRows { get; set; } = Privacy.SmallestCount.Usual;

    /// <summary>The fewest leaders that a node accepts; 2 by default.</summary>
    public int MinLeaders { get; set; } = 2;

    /// <summary>The lowest <c>k-min</c> that a node accepts; 3 by default.</summary>
    public int MinK { get; set; } = 3;

    /// <summary>Allows jobs without secure aggregation, in which the server sees every update.</summary>
    public bool AllowPlain { get; set; }

    /// <summary>Fetches the final model, and saves it in the state folder. By default a join does, and a hosted node does not.</summary>
    public bool? KeepModel { get; set; }

    /// <summary>Lets a trainer's failure only cost that round. By default a hosted node does, and a join throws.</summary>
    public bool? AcceptFailures { get; set; }

    /// <summary>Receives the log; null for the host's, or for none without a host.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>The codes of the warnings and notes that are only recorded. An unknown code is an error.</summary>
    public IList<string> IgnoreWarnings { get; set; } = [];

    /// <summary>Makes a call with a warning finish its work, and then throw a <see cref="FederationException"/> with the result.</summary>
    public bool FailOnWarning { get; set; }

    internal static OptionNames Names =>
        new(ConnectionNames)
        {
            [WarningPolicy.IgnoreFlag] = NameOf(nameof(IgnoreWarnings)),
            [WarningPolicy.FailFlag] = NameOf(nameof(FailOnWarning)),
            ["--keys"] = NameOf(nameof(KeysFolder)),
            ["--state"] = NameOf(nameof(StateFolder)),
            ["--policy"] = NameOf(nameof(PolicyFile)),
            ["--dataset"] = NameOf(nameof(Dataset)),
            ["--allow"] = NameOf(nameof(Allow)),
            ["--require-approval"] = NameOf(nameof(RequireApproval)),
            ["--approve-roster"] = NameOf(nameof(ApproveRoster)),
            ["--min-rows"] = NameOf(nameof(MinRows)),
            ["--min-leaders"] = NameOf(nameof(MinLeaders)),
            ["--min-k"] = NameOf(nameof(MinK)),
            ["--allow-plain"] = NameOf(nameof(AllowPlain)),
            ["--keep-model"] = NameOf(nameof(KeepModel)),
            ["--data"] = "Party.FromTable",
            ["--trainer"] = "a training function",
            ["--name"] = "Party.Name",
        };

    private static OptionNames ConnectionNames =>
        new()
        {
            ["--server"] = NameOf(nameof(Server)),
            ["--tls-ca"] = NameOf(nameof(TlsCaFile)),
            ["--proxy"] = NameOf(nameof(Proxy)),
            ["--roster"] = NameOf(nameof(RosterFile)),
            ["--federation-key"] = NameOf(nameof(FederationKeyFile)),
            ["--trust-on-first-use"] = NameOf(nameof(TrustOnFirstUse)),
            ["--insecure"] = NameOf(nameof(Insecure)),
            ["--token"] = NameOf(nameof(Token)),
        };

    internal JoinOptions Copy() => (JoinOptions)MemberwiseClone();

    private static string NameOf(string option) => $"{nameof(JoinOptions)}.{option}";
}
