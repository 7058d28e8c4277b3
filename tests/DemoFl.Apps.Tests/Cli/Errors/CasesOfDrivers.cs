namespace DemoFl.Cli.Tests.Errors;

/// <summary>Rows of the error table about the analyst's side of site functions. Each case fails before the command connects.</summary>
internal static class CasesOfDrivers
{
    private const string Server = "--server=http://127.0.0.1:0";

    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        ["--exchange {folder} is no folder. Make one that only you can read."] = f => ["drive", "--exchange", f["absent"]],
        ["task is {task}, but a driver calls site functions. Leave task out."] = f => Drive(f, Server, "--set=task=trees"),
        ["There is no folder {folder}. Set code to the folder with sites.py or sites.R."] = f =>
            Drive(f, Server, $"--set=code={f["absent"]}"),
        ["--folder keeps a rehearsal. Add --party for each site, or leave --folder out."] = f => Drive(f, "--folder", f["kept"]),
        ["--party rehearses on this machine, and {option} is for a service. Leave one of them out."] = f => Rehearse(f, Server),
        ["There is no rehearsal with job {n} to resume. Give the --folder in which it was kept."] = f => Rehearse(f, "--job=1"),
        ["The folder {folder} holds another kind of run. Name another --folder."] = f => Rehearse(f, "--folder", Bad.Begun(f)),
        ["{party} has no functions to call. Set code to the folder with sites.py or sites.R."] = f => Rehearse(f),
        ["{party} has a trainer, but site functions need data. Give its table, file or folder."] = f =>
            Rehearse(f, Code(f), "--party=d=trainer:party.py:trainer"),
        ["The rehearsal cannot start: {reason}."] = f => Rehearse(f, Code(f), "--sandbox=none", "--code-python", f["absent"]),
        [
            "Secure aggregation needs three parties: of two, each can subtract its own part from the total. Add parties, or to accept two, "
                + "set `two-sites: true` in the job. Separate nodes also need it in their policies."
        ] = f => Drive(f, $"--party=a={f.Path}", $"--party=b={f.Path}"),
        [
            "task is functions, whose calls come from a driver. Open or rehearse the job from Python, R or C#, or submit it to a server "
                + "that runs with --service and use `demofl job call`."
        ] = f => ["run", "--set=task=functions", "--folder", f["run"]],
        ["task is functions, so the job waits for your calls. Leave --wait out, and then use `demofl job call`."] = _ =>
            ["job", "submit", Server, "--set=task=functions", "--wait"],
        ["--sample-data writes a start model, and task is functions. Give a sample to each call instead."] = f =>
            ["job", "submit", Server, "--set=task=functions", "--sample-data", f.Path],
        ["The shape of the result is unknown. Give the job's --file, so that its code runs here first, or an example as --returns."] = _ =>
            Call(),
        ["{option} cannot be used: {reason}. See `demofl job call --help`."] = _ => Call("--arguments={beta}"),
        ["{option} cannot be used: an object with values by name is expected. See `demofl job call --help`."] = _ => Call("--by-site=[]"),
        ["{option} cannot be used: an integer exceeds 64 bits; write it as a float. See `demofl job call --help`."] = _ =>
            Call("""--arguments={"n": 9223372036854775808}"""),
        ["{option} cannot be used: {file} has more than {n} MiB, so split the call. See `demofl job call --help`."] = f =>
            Call("--arguments", $"@{Sparse(f)}"),
    };

    private static string[] Drive(TemporaryFolder f, params string[] more) => ["drive", "--exchange", f.Path, .. more];

    private static string[] Rehearse(TemporaryFolder f, params string[] more) =>
        Drive(f, [$"--party=a={f.Path}", $"--party=b={f.Path}", $"--party=c={f.Path}", .. more]);

    private static string[] Call(params string[] more) => ["job", "call", "1", "newton", Server, .. more];

    private static string Code(TemporaryFolder f) => $"--set=code={Path.GetDirectoryName(f.Write("sites.py", ""))}";

    private static string Sparse(TemporaryFolder f)
    {
        using var file = File.Create(f["large.json"]);
        file.SetLength(1L << 30);
        return file.Name;
    }
}
