using static DemoFl.Cli.Tests.Errors.Bad;

namespace DemoFl.Cli.Tests.Errors;

/// <summary>Rows of the error table and the command lines that meet them; f is a folder of the test's own.</summary>
internal static class CasesOfRuns
{
    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        ["There is no audit log in {folder}. Name the folder of a run."] =
            f => ["audit", "verify", f.Path],
        ["--format goes with --list-settings."] =
            f => ["run", "--format", "schema"],
        ["The folder {folder} already holds a run. Continue it with --resume, or name another folder."] =
            f => RunLine(f, Begun(f)),
        ["There is no run to resume in {folder}. Start one without --resume."] =
            f => [.. RunLine(f, f["none"]), "--resume"],
        ["{key} is {value}, and the run in {folder} has {value}; it must stay the same. Set it back, or start another run."] =
            f => [.. RunLine(f, Begun(f, "model: 'mlp:17'\n")), "--resume"],
        ["{file} is not a run's report: {reason} Move it away to continue without the earlier rounds' rows."] =
            f => [.. RunLine(f, Begun(f, report: "{")), "--resume"],
        ["There is no run in {folder}. Name a folder that `demofl run` or `demofl server` has written."] =
            f => ["plot", f["none"]],
        ["{folder} is the folder of a server that takes jobs. Name one of theirs, such as {folder}."] =
            f => ["plot", Path.GetDirectoryName(Directory.CreateDirectory(f["service/jobs/0001"]).Parent!.FullName)!],
        ["{folder} has no report.json, which a run writes after its first round. Choose a run with a completed round."] =
            f => ["plot", f.Path],
        ["{file} has no rounds to draw: the run has committed none, or had no server."] =
            f => ["plot", Begun(f, report: "{}")],
        ["--folder {folder} cannot be used: {file} is a file. Name a folder."] =
            f => RunLine(f, f.Write("file", "")),
        ["--report {file} cannot be used: {file} is a file. Name a folder."] =
            f => [.. RunLine(f, f["run"]), "--report", Path.Combine(f.Write("file", ""), "r.json")],
        ["--keys {folder} cannot be used: {file} is a file. Name a folder."] =
            f => [.. NodeLine(f), "--keys", f.Write("file", "")],
        ["--http-port is {n}; it must be 0 to {n}."] =
            f => [.. RunLine(f, f["run"]), "--http-port", "65536"],
        ["--http-port is {n}; it must be 0 to 65535 and differ from --port."] =
            f => [.. ServerLine(f, port: "7000"), "--http-port", "7000"],
        ["--keep-jobs requires --service, and a number of at least 1."] =
            f => [.. ServerLine(f), "--keep-jobs", "5"],
        ["--time-slice and --private-jobs require --service."] =
            f => [.. ServerLine(f), "--private-jobs"],
        ["--time-slice is a time from 1ms to 168h, such as 10m. To run jobs in order, leave it out."] =
            f => [.. ServerLine(f), "--time-slice", "10"],
        ["Only a service keeps a job private. Submit it to `demofl server --service`, or leave readers out."] =
            f => [.. ServerLine(f), "--set", "readers=author"],
        ["--service takes its jobs by `demofl job submit`, and resumes them automatically. Leave out the job file, --set and --resume."] =
            f => [.. ServerLine(f), "--service"],
        ["--cluster-port and --begin-with-majority require a cluster. Pass its peers file with --cluster."] =
            f => [.. ServerLine(f), "--begin-with-majority"],
        ["--servers is {n}; it must be 3 (tolerates one failure) or 5 (tolerates two)."] =
            f => ["demo", "--folder", f["demo"], "--servers", "4"],
        ["--servers cannot be combined with --among-institutions or --json. Remove those options."] =
            f => ["demo", "--folder", f["demo"], "--servers", "3", "--json", f["demo.json"]],
        ["This demo kills a node process, and with these settings the run cannot survive that. Raise processes above leaders, or raise parties."] =
            f => ["demo", "--folder", f["demo"], "--servers", "3", "--set", "processes=3"],
        ["--port is {n}; it must be 0 to 65535."] =
            f => ServerLine(f, port: "-1"),
        ["--listen {text} is not an IP address, such as 127.0.0.1 or 0.0.0.0."] =
            f => [.. ServerLine(f), "--listen", "here"],
        ["--listen {address} is not an address of this machine. Name one that is, or 0.0.0.0 for all of them."] =
            f => [.. ServerLine(f), "--listen", "192.0.2.7", "--insecure"],
        ["Plaintext on {address} would show sessions to the network. Give --tls-cert and --tls-key, or say --insecure."] =
            f => [.. ServerLine(f), "--listen", "0.0.0.0"],
        ["--page-origin needs the owner's page. Add --page with a port."] = f => [.. NodeLine(f), "--page-origin", "https://a.example"],
        ["--page-origin is not an HTTPS origin. Give https://HOST or https://HOST:PORT, without a path."] =
            f => [.. NodeLine(f), "--page", "0", "--page-origin", "http://a.example"],
        ["TLS for the owner's page needs both --page and --page-tls-cert. Add the missing option."] =
            f => [.. NodeLine(f), "--page-tls-cert", f["page.crt"]],
        ["--page {address} is open to other machines, so it needs TLS. Add --page-tls-cert, or give only a port."] =
            f => [.. NodeLine(f), "--page", "0.0.0.0:0"],
        ["There is no steward '{name}' in {folder}. `demofl node steward` lists them."] =
            f => ["node", "steward", "maria", "--remove", "--state", f.Path],
        ["No such node has run with the state folder {folder}. Check --config and --name."] =
            f => ["node", "pause", "--name", "nobody", "--state", StateOf(f, "north")],
        ["Several nodes share the state folder: {names}. Choose one with --name."] =
            f => ["node", "pause", "--state", StateOf(f, "north", "south")],
        ["The node does not take part in job {n}. `demofl node leave` lists its running jobs."] =
            f => ["node", "leave", "7", "--state", StateOf(f, "north")],
        ["The steward's name is not valid; use {rule}."] =
            f => ["node", "steward", "../maria", "--state", f["state"]],
        ["--tls-cert and --tls-key go together."] =
            f => [.. ServerLine(f), "--tls-cert", "a"],
        ["The memory budget for vectors is {n} bytes; it must be 0 or more."] =
            f => [.. ServerLine(f), "--vector-memory-mb", "-1"],
        ["The run in {folder} cannot resume: {reason}. Restore a backup by `demofl backup restore`, or start another run."] =
            f => [.. ServerLine(f, Begun(f, journal: "garbage")), "--resume"],
        ["There is no run in {folder}. Name a run folder, which has a file journal."] =
            f => ["backup", "create", f.Path, f["backup.tar"]],
        ["--keep would leave no backup. Give 1 or more."] = f => ["backup", "create", Begun(f), f["backups"], "--keep", "0"],
        ["{file} exists already, and no backup is written over another. Name a new file."] =
            f => ["backup", "create", Begun(f), f.Write("backup.tar", "")],
        ["The run in {folder} cannot be backed up: {reason}. Restore an earlier backup, or start another run."] =
            f => ["backup", "create", Begun(f, journal: "garbage"), f["backup.tar"]],
        ["The jobs in {folder} cannot be backed up: {reason}. Replace the file with an intact copy, or delete its job."] =
            f => ["backup", "create", Holding(f, "jobs/0001/job.json"), f["backup.tar"]],
        ["The restore into {folder} is incomplete. Run `demofl backup restore` again, with the same folder."] =
            f => ["server", "--service", "--port", "0", "--folder", Holding(f, "restore-incomplete")],
        ["{file} is not a backup of a run. Name a file that `demofl backup create` made."] =
            f => ["backup", "verify", f.Write("backup.tar", "garbage")],
        ["{file} is damaged in its entry {name}. Use another backup."] =
            f => ["backup", "restore", Tar(f, "SHA256SUMS", "not a sum"), f["new"]],
        ["{folder} is not an empty folder, and nothing is overwritten. Name a new one."] =
            f => ["backup", "restore", f["backup.tar"], Begun(f)],
        ["layout is plain, which shows updates to the server; the nodes take part only with --allow-plain."] =
            f => [.. RunLine(f, f["run"]), "--set", "layout=plain", "--json"],
        ["leaders is {n}, below the nodes' minimum of {n}. Raise leaders, or lower --min-leaders."] =
            f => [.. RunLine(f, f["run"]), "--set", "leaders=1"],
        ["k-min is {n}, below the nodes' minimum of {n}. Raise k-min, or lower --min-k."] =
            f => [.. RunLine(f, f["run"]), "--set", "k-min=1"],
        ["k-min is 2, and of two sites, each learns the other's totals; to accept that, "
            + "set `two-sites: true` in the job and in each owner's policy. Locally, the job's key or --min-k 2 suffices."] =
            f => [.. RunLine(f, f["run"]), "--set", "k-min=2"],
        ["There is no folder {folder}. Make it, or name another by --folder."] =
            f => ["doctor", "--folder", f["none"]],
    };

    /// <summary>A folder with one empty file.</summary>
    private static string Holding(TemporaryFolder f, string file)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(f["hub", file])!);
        File.WriteAllText(f["hub", file], "");
        return f["hub"];
    }

    private static string StateOf(TemporaryFolder folder, params string[] nodes)
    {
        Array.ForEach(nodes, node => new Node.Standby.NodeControls(folder["state"], node).Register());
        return folder["state"];
    }
}
