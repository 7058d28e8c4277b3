using System.Text.RegularExpressions;
using DemoFl.Cli.Tests.Institutions;

namespace DemoFl.Cli.Tests.Errors;

/// <summary>Rows of the error table and the command lines that meet them; f is a folder of the test's own.</summary>
internal static class CasesOfInstitutions
{
    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        ["{file}: there is no '{key}'. See `demofl keys peers --help` for an example."] =
            f => Show(f, "run: spring", ""),
        ["{file}:{line}: run is '{name}'; allowed: {rule}."] =
            f => Show(f, "spring", "Spring"),
        ["{file}:{line}: version is an integer from 1."] =
            f => Show(f, "run: spring", "run: spring\nversion: new"),
        ["--version is at least 1."] = f => ["keys", "peers", "--run", "spring", "--version", "0", "--out", f["p"], "a.pub"],
        ["{file}:{line}: institutions is a list of lines '- NAME https://HOST:PORT KEY'."] =
            f => Show(f, "  - ", "  "),
        ["{file}:{line}: an institution is written as 'NAME https://HOST:PORT KEY'."] =
            f => Show(f, "- b ", "- "),
        ["{file}:{line}: {n} institutions are listed; allowed are {n} to {n}."] =
            f => Show(f, "  - b ", "  # "),
        ["{file}:{line}: '{name}' is not a name for an institution; use {rule}."] =
            f => Show(f, "- b ", "- B "),
        ["{file}:{line}: {name} is listed twice. Leave one out, or give it another name."] =
            f => Show(f, "- b ", "- a "),
        ["{file}:{line}: {name} has the address {address}; write it as https://HOST:PORT."] =
            f => Show(f, "https://b.example:7070", "http://b.example:7070"),
        ["{file}:{line}: {name} has the address of {name}. Give each its own."] =
            f => Show(f, "b.example", "a.example"),
        ["{file}:{line}: {name} has no valid key. Copy it from the .pub file, where it is the last word."] =
            f => Show(f, "b.example:7070 MFkw", "b.example:7070 "),
        ["{file}:{line}: {name} has the key of {name}. Each makes its own by `demofl keys node`."] =
            f => Show(f, Clinics.KeyOf(1), Clinics.KeyOf(0)),
        ["'{text}' is not a .pub file with an address. Write it as clinic-a.pub=https://clinic-a.example:7070."] =
            f => ["keys", "peers", "--run", "spring", "--out", f["p"], "a.pub"],
        ["There is no {name} in {file}. Name this institution by --name as it is there."] = f => Run(f, "--name", "z"),
        ["code is set, but institutions run no job's code. Leave it out, and start the code as a --trainer."] =
            f => Run(f, "--name", "a", "--set", "code=a", "--set", "start=a"),
        ["--stay {text} is not a time, such as 30s or 10m."] = f => Run(f, "--name", "a", "--stay", "long"),
        ["layout is {layout}, and without a server it is rotating. Leave it out."] = f => Run(f, "--name", "a", "--set", "layout=masked"),
        ["A ledger learns from --data alone, and --trainer holds the data. Leave --trainer out."] = f => Ledger(f, "--trainer", "unix:trainer.sock"),
        ["--data has {n} columns and {n} classes, and the job's has {n} and {n}. Set schema in the job, or data to a table like those of all institutions."] = f => Ledger(f, "--data", "generated:size=4"),
        ["layout is ledger, where all institutions see this one's gradients, which are exact without an epsilon; "
            + "give --allow-ledger to accept that."] = f => Run(f, "--name", "a", "--set", "layout=ledger"),
        ["{name} is in computing-nodes, which have no data. Leave --data and --trainer out."] =
            f => Ledger(f, "--set", "computing-nodes=a", "--data", "generated"),
        ["computing-nodes is {value}, but must name institutions. Use names from the peers file."] =
            f => Ledger(f, "--set", "computing-nodes=1"),
        ["stop-accuracy and stop-loss need held-out examples that every party has. Set data to a shared table with a test split."] =
            f => Ledger(f, "--set", "stop-accuracy=0.9"),
        ["garbage and liars simulate Byzantine parties and work only with demofl run. Remove them."] = f => Ledger(f, "--set", "garbage=1"),
        ["parties is {n}, and the peers file has {n} institutions. Leave it out."] = f => Run(f, "--name", "a", "--set", "parties=8"),
        ["missed-beats is 1, and without a server it must be at least 2. Raise it."] =
            f => Run(f, "--name", "a", "--set", "missed-beats=1"),
        ["heartbeat times missed-beats is above 60 s, the limit without a server. Lower either."] =
            f => Run(f, "--name", "a", "--set", "heartbeat=30s"),
        ["sites is set, and without a server the peers file names the parties. Leave it out."] =
            f => Run(f, "--name", "a", "--set", "sites=a,b,c"),
        ["The candidate '{name}' is not in the peers file. Correct candidates, or leave it out."] =
            f => Run(f, "--name", "a", "--set", "candidates=a,b,nobody"),
        ["election is appointed, and without a server leaders are elected by votes. Leave it out."] = f => Run(f, "--name", "a", "--set", "election=appointed"),
        ["The job's task needs this institution's consent. Give --allow {task}, or allow it in the policy."] = f => Run(f, "--name", "a", "--set", "model=trees", "--set", "schema=schema.json"),
        ["{file} is damaged. Remove it, and this server takes the tokens from the cluster's log."] =
            f => Member(f, "access-tokens.json"),
        ["{file} is not a DemoFl journal, or its first bytes are damaged. "
            + "Keep this folder. Start this server with its key and a new folder, and it copies the state from the others."] =
            f => Member(f, "cluster/agreement"),
    };

    /// <summary>A server of a cluster, with one damaged file in its folder.</summary>
    private static string[] Member(TemporaryFolder f, string damaged)
    {
        using var key = Identity.IdentityKey.LoadOrCreate(f["server.key"]);
        string servers = Clinics.File.Replace(Clinics.KeyOf(0), Convert.ToBase64String(key.PublicKey.Span), StringComparison.Ordinal);
        servers = Regex.Replace(servers, @"\w\.example:7070", _ => $"127.0.0.1:{ReservedPorts.ForRestarts()}");
        Directory.CreateDirectory(f["hub", "cluster"]);
        Identity.AdminToken.LoadOrCreate(f["hub", "admin.token"]);
        File.WriteAllText(f["hub", damaged], "This is not what the server has written.");
        string[] own = ["--port", "0", "--cluster-port", "0", "--folder", f["hub"], "--key", f["server.key"]];
        return ["server", "--service", "--cluster", f.Write("servers.yaml", servers), .. own];
    }

    private static string[] Ledger(TemporaryFolder f, params string[] rest) => Run(f, ["--name", "a", "--allow-ledger", "--set", "layout=ledger", .. rest]);

    private static string[] Run(TemporaryFolder f, params string[] rest) => ["institution", "--peers", f.Write("peers.yaml", Clinics.File), .. rest];

    private static string[] Show(TemporaryFolder f, string words, string others) =>
        ["keys", "show", f.Write("peers.yaml", Clinics.File.Replace(words, others, StringComparison.Ordinal))];
}
