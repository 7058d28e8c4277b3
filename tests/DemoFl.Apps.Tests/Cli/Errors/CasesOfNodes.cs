using static DemoFl.Cli.Tests.Errors.Bad;

namespace DemoFl.Cli.Tests.Errors;

/// <summary>Rows of the error table and the command lines that meet them; f is a folder of the test's own.</summary>
internal static class CasesOfNodes
{
    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        ["{option} is {n}; it must be {n} to {n}."] =
            f => [.. NodeLine(f), "--count", "0"],
        ["--dataset {text} is not NAME=DATA. A name is not 'none', and has {rule}."] =
            f => [.. NodeLine(f), "--dataset", "data/trial.csv,label=y"],
        ["--dataset {name} is given twice. Give each dataset its own name."] =
            f => [.. NodeLine(f), "--dataset", "a=generated", "--dataset", "a=generated"],
        ["--list-dataset {name} names no dataset of this node. Add it with --dataset NAME=DATA."] =
            f => [.. NodeLine(f), "--list-dataset", "a"],
        ["--list-dataset is given {n} times. List at most {n} datasets."] =
            f => [.. NodeLine(f), "--dataset", "a=generated", .. Enumerable.Repeat("--list-dataset=a", 65)],
        ["The policy sets a level for '{name}', which is no dataset of this node. Correct or remove the name."] =
            f => [.. NodeLine(f), "--policy", f.Write("p.yaml", "level: [trial=dp]\n")],
        ["{folder} holds earlier state of this node. Move it to {folder}, or leave --state out."] =
            f => [.. NodeLine(f), "--keys", With(f, "node-log/alice"), "--state", f["state"]],
        ["Give the ID of a request, and at most one of --show, --deny and --revoke. Without them, requests are listed."] =
            f => ["approve", "--revoke"],
        ["A note is sent only with the denial of an analyst's request. Add --deny, or leave --note out."] =
            f => ["approve", "1", "--note", "no", "--state", f.Path],
        ["A note is one line of at most 200 characters. Shorten it."] =
            f => ["approve", "1", "--deny", "--note", "a\nb", "--state", f.Path],
        ["There is no request {id} in {folder}. Pass the node's --state or --keys without --name, or name the --table."] =
            f => ["approve", "1", "--state", f.Path],
        ["The disclosure logs {file} and {file} each have entries that the other lacks. Stop the node, remove one, and lower max-epsilon by its spending."] =
            f => ["privacy", "book", WithTwoLogs(f), "--state", f.Path],
        ["--index {n} with --count {n} is out of range: --parts is {n}."] =
            f => [.. NodeLine(f), "--index", "1"],
        ["--server {server} is plaintext beyond this machine. Use https://, or say --insecure."] =
            f => ["node", "--server", "http://192.0.2.1:7070", "--keys", f["k"], "--data", Grey],
        ["{server} does not answer: {reason}. Is it running, and is the address right?"] =
            f => ["status", "--server", "http://127.0.0.1:1"],
        ["The proxy {proxy} cannot carry HTTP/2 without TLS to {server}. Give the server a certificate, and use https://."] =
            f => ["status", "--server", "http://hub.example:7070", "--proxy", "http://127.0.0.1:1"],
        ["No data is given. Pass --data FILE or --trainer ADDRESS, or --data generated for synthetic images."] =
            f => ["node", "--server", "http://127.0.0.1:1", "--keys", f["k"]],
        ["There is no policy file {file}. See `demofl node policy check --help` for an example."] =
            f => ["node", "policy", "check", f["none.yaml"]],
        ["{file}: a policy file is a list of 'key: value' lines."] =
            f => ["node", "policy", "check", f.Write("p.yaml", "- models\n")],
        ["{file}:{line}: {key} takes one value or a list of values, not a map."] =
            f => [.. NodeLine(f), "--keys", f["k"], "--policy", f.Write("p.yaml", "models: {a: b}\n")],
        ["Cannot load the data set '{spec}': only some columns may be used, and only a table has columns."] =
            f => [.. NodeLine(f), "--keys", f["k"], "--policy", f.Write("p.yaml", "columns: [age]\n")],
        ["{file}:{line}: there is no column '{name}'; the first line has {names}. Correct the list of columns that may be used."] =
            f => Limited(f, "age,dose,y\n1,2,0\n", "[age, dosis, y]"),
        ["{file}:{line}: the first line has no names of columns, and only named ones may be used; give the table a header."] =
            f => Limited(f, "1,2,0\n", "[age]"),
        ["{file}:{line}: the label is in the column '{name}', which may not be used; allow it, or name another by label=NAME."] =
            f => Limited(f, "age,dose,y\n1,2,0\n", "[age, dose]"),
        ["{file}:{line}: no column may be used but the label's, '{name}'; allow one more."] =
            f => Limited(f, "age,dose,y\n1,2,0\n", "y"),
        ["The policy sets {key}, and with --trainer the trainer holds the data. Leave it out, and have the trainer enforce it."] =
            f => ["node", "--server", "http://127.0.0.1:1", "--keys", f["k"], "--trainer", $"unix:{f["t"]}", "--policy", f.Write("p.yaml", "data-share: 0.5\n")],
        ["There are no records in {folder}. Name a node's folder of keys by --keys; a node with --no-log keeps none."] =
            f => ["node", "log", "--keys", f.Path],
        ["There is no record of a node '{name}' in {folder}. Name its folder of keys by --keys; a node with --no-log keeps none."] =
            f => ["node", "log", "--keys", f.Path, "--name", "alice"],
        ["There are records of several nodes in {folder}. Name one by --name: {names}."] = f =>
        {
            Directory.CreateDirectory(f["node-log", "alice"]);
            Directory.CreateDirectory(f["node-log", "bob"]);
            return ["node", "log", "--keys", f.Path];
        },
    };

    /// <summary>A node whose policy lets it use some columns of a table.</summary>
    private static string[] Limited(TemporaryFolder f, string table, string columns) =>
    [
        "node", "--server", "http://127.0.0.1:1", "--name", "alice", "--keys", f["k"], "--data", $"csv:{f.Write("t.csv", table)}",
        "--policy", f.Write("p.yaml", $"columns: {columns}\n"),
    ];

    private static string With(TemporaryFolder f, string folder)
    {
        Directory.CreateDirectory(f[folder]);
        return f.Path;
    }

    private static string WithTwoLogs(TemporaryFolder f)
    {
        var place = new Learning.DisclosureLogPlace(f["t.csv.book"], f.Path);
        DemoFl.Privacy.OwnerBook.Open(place.Prepare(isWritable: false));
        DemoFl.Privacy.OwnerBook.Open(place.Beside);
        return f.Write("t.csv", "x,y\n1,0\n");
    }
}
