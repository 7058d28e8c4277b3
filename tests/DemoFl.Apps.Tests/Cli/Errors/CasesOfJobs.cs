using DemoFl.Ledger;
using static DemoFl.Cli.Tests.Errors.Bad;

namespace DemoFl.Cli.Tests.Errors;

/// <summary>Rows of the error table and the command lines that meet them; f is a folder of the test's own.</summary>
internal static class CasesOfJobs
{
    /// <summary>A schema of so many columns that the last level of deep trees is too long.</summary>
    private static readonly string Wide =
        $$"""{"fields":[{{string.Join(',', Enumerable.Range(0, 200).Select(i => $$"""{"name":"x{{i}}","type":"number"}"""))}},{"name":"y","type":"number"}],"target":"y"}""";

    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        ["There is no job file {file}. See `demofl run --help` for an example."] =
            f => ["run", f["none.yaml"]],
        ["{file} is larger than {n} bytes. Is it a job file?"] =
            f => JobLine(f, new string('#', 1_100_000)),
        ["{file} is empty: it sets no key. Write 'key: value' lines or copy the file again; name no job file to run the defaults."] =
            f => JobLine(f, "# our study\n\n"),
        ["{file}:{line}: not YAML: {reason}. A job file is a list of 'key: value' lines."] =
            f => JobLine(f, "model: [\n"),
        ["{file}:{line}: '{key}' is given twice. Leave one out."] =
            f => JobLine(f, "rounds: 1\nrounds: 2\n"),
        ["{file}:{line}: a second document begins; a job file is one."] =
            f => JobLine(f, "rounds: 1\n---\nrounds: 2\n"),
        ["{file}: a job file is a list of 'key: value' lines."] =
            f => JobLine(f, "- rounds\n"),
        ["{file}:{line}: unknown key '{key}'; did you mean '{key}'?"] =
            f => JobLine(f, "roundz: 1\n"),
        ["{file}:{line}: unknown key '{key}'; known: {keys}."] =
            f => JobLine(f, "frobnicate: 1\n"),
        ["{file}:{line}: {key} takes one value, not a list or a map."] =
            f => JobLine(f, "leaders: [1, 2]\n"),
        ["{file}:{line}: {key} is '{value}'; allowed: {range}."] =
            f => JobLine(f, "lr: fast\n"),
        ["--set {text}: write key=value."] =
            f => ["run", "--set", "rounds"],
        ["--set {key}={value}: {key} is '{value}'; allowed: {range}."] =
            f => ["run", "--set", "rounds=0"],
        ["--set {key}={value}: {key} has {length} characters, above the limit of {limit}; allowed: {range}."] =
            f => ["run", "--set", $"model={new string('x', 20_000)}"],
        ["clip is {n}, outside clip-min {n} to clip-max {n}. Set it between them."] =
            f => ["run", "--set", "clip=2", "--set", "clip-max=1"],
        ["k-min is {n}, more than the {n} parties. Lower it, or raise parties."] =
            f => ["run", "--set", "k-min=11"],
        ["k-min is {n}, but fraction {n} of {n} parties selects only {n}. Lower k-min, or raise fraction."] =
            f => ["run", "--set", "fraction=0.1"],
        ["The job has two sites, so each would learn the other's totals. To accept that, "
            + "set `two-sites: true` in the job and in each owner's policy."] =
            f => ["run", "--set", "parties=2"],
        ["fraction {n} of {n} parties selects {n}, more than {n} a round. Lower fraction."] =
            f => ["run", "--set", "parties=25001"],
        ["leaders is {n}; one process holds at most one slot, and there are {n}. "
            + "Lower leaders, raise processes, or name candidates without data."] =
            f => ["run", "--set", "processes=2"],
        ["ring {n} leaves {n} bits a value for {n} parties, fewer than {n}. Use ring 32 or a smaller fraction."] =
            f => ["run", "--set", "ring=16", "--set", "parties=300"],
        ["compress is {n}, which needs secure aggregation, and layout {layout} has none. Set layout to masked or rotating."] =
            f => ["run", "--set", "compress=8", "--set", "layout=plain"],
        ["compress is {n}, which needs adaptive clipping, but rule {rule} keeps the clip fixed. Leave one of them out."] =
            f => ["run", "--set", "compress=8", "--set", "parties=9", "--set", "rule=group-median:3"],
        ["compress is {n}, and ring {n}, but both set the bits per value. Leave ring out."] =
            f => ["run", "--set", "compress=8", "--set", "ring=16"],
        ["compress is {n}, which has room for {n} parties in a sum, and a round selects {n}. Set compress to 16, or lower fraction."] =
            f => ["run", "--set", "compress=8", "--set", "parties=128"],
        ["Jobs with differential privacy or trees always use 64 bits per value and cannot be compressed. Plan a job that sends updates."] =
            f => ["plan", "--up", "10Mbit/s", "--set", "epsilon=1"],
        ["mode is sofl, and layout plain has no leaders. Set layout to masked or rotating, or leave mode out."] =
            f => ["run", "--set", "mode=sofl", "--set", "layout=plain"],
        ["intersect is leaders, and layout plain has none. Set layout to masked or rotating, or intersect to coordinator."] =
            f => ["run", "--set", "intersect=leaders", "--set", "layout=plain"],
        ["standardize is true, but the server does not know the columns of model external. Set standardize to false."] =
            f => ["run", "--set", "standardize=true", "--set", "model=external", "--set", "start=w.safetensors", "--set", "evaluate=false"],
        ["model is {model}, but that prefix is added by standardize. Leave 'standardized:' out, and set standardize to true."] =
            f => ["run", "--set", "model=standardized:softmax"],
        ["standardize is true, and data is {data}, which already scales the columns. Leave scale=standard out."] =
            f => ["run", "--dry-run", "--set", "standardize=true", "--set", $"data=csv:{f.Write("t.csv", "1,2,0\n3,4,1\n5,6,0\n7,8,1\n")},scale=standard"],
        ["model is trees, and there is no schema to define the target and features. Set schema; `demofl data describe` writes one."] =
            f => ["run", "--set", "model=trees"],
        ["{key} is set, but does not apply to trees. Leave it out."] =
            f => ["run", "--set", "model=trees", "--set", "schema=schema.json", "--set", "epochs=2"],
        ["{key} is set, which only trees have, and model is {model}. Leave it out, or set model to trees."] =
            f => ["run", "--set", "max-depth=3"],
        ["{file}:{n}: the encoding is not UTF-8, perhaps Windows-1252. Save the file as UTF-8."] =
            f => ["run", f.Write("job.yaml", System.Text.Encoding.Latin1.GetBytes("data: Zürich.csv\n"))],
        ["task is {task}, and data is {data}, which is no table. Set data to the path of a table."] =
            f => ["run", "--set", "model=trees", "--set", "schema=schema.json", "--folder", f["run"]],
        ["max-depth is {n}, and the last level of such trees may ask for {n} sums, but a round allows at most {n}. Lower max-depth or max-bin."] =
            f => ["run", "--dry-run", "--set", "model=trees", "--set", "max-depth=12", "--set", $"schema={f.Write("wide.json", Wide)}", "--set", "data=csv:t.csv", "--folder", f["run"]],
        ["layout is ledger, which has no server. `demofl run` runs all its parties on this machine."] =
            f => ["server", "--port", "0", "--folder", f["run"], "--set", "layout=ledger"],
        ["model is {model}, and a ledger trains softmax or mlp:UNITS. Set one of them."] =
            f => ["run", "--set", "layout=ledger", "--set", "model=cnn"],
        ["rule is {rule}, which is for secure aggregation, and layout {layout} reveals individual updates. Set rule to median."] =
            f => ["run", "--set", "rule=group-median:3", "--set", "layout=plain"],
        ["rule is {rule}, which needs individual updates, and layout {layout} reveals only their sum. Set rule to group-median:GROUPS, or layout to plain, which has no privacy."] =
            f => ["run", "--set", "rule=krum:2"],
        ["rule is fltrust, which needs a trusted server's root dataset, and a ledger has no server. Use another rule."] =
            f => ["run", "--set", "rule=fltrust", "--set", "layout=ledger"],
        ["fraction is {n}, and under rule {rule} all parties of a group take part. Leave it out."] =
            f => ["run", "--set", "rule=group-median:3", "--set", "fraction=0.9"],
        ["rule is {rule}, and so many groups of k-min {n} take {n} parties; there are {n}. Lower GROUPS, or raise parties."] =
            f => ["run", "--set", "rule=group-median:4"],
        ["standardize is true, but a Byzantine party could poison the column statistics. Leave it out, or scale the columns beforehand."] =
            f => ["run", "--set", "rule=group-median:3", "--set", "standardize=true"],
        ["schema is set, but a Byzantine party could poison the preprocessing statistics. Set start to a model of an earlier run, which includes them."] =
            f => ["run", "--set", "rule=group-median:3", "--set", "schema=schema.json"],
        ["rule is fltrust, which draws its root dataset from the test examples, and evaluate is false. Set evaluate to true."] =
            f => ["run", "--set", "rule=fltrust", "--set", "layout=plain", "--set", "evaluate=false"],
        ["evaluate is false, so one party's reported metrics could end the run. Set evaluate to true, or leave stop-accuracy and stop-loss out."] =
            f => ["run", "--set", "rule=group-median:3", "--set", "evaluate=false", "--set", "stop-loss=1"],
        ["{key} is set, and under rule {rule} clip is fixed, since a Byzantine party could move it. Leave it out."] =
            f => ["run", "--set", "rule=group-median:3", "--set", "clip-max=2"],
        ["rule is fltrust, which needs clean examples at the server. Set data to their file."] =
            f =>
                ["server", "--port", "0", "--set", "rule=fltrust", "--set", "layout=plain", "--folder", f["run"], "--key", f["server.key"]],
        ["rule is fltrust, and the server has no test examples for its root dataset. Set data to a set that has some."] =
            f => ["run", "--dry-run", "--allow-plain", "--set", "rule=fltrust", "--set", "layout=plain", "--set", "data=generated:train=300,test=1", "--folder", f["run"]],
        ["{key} is set, but does not apply to a ledger. Leave it out."] =
            f => ["run", "--set", "layout=ledger", "--set", "leaders=5"],
        ["{key} is set, which only a ledger has, and layout is {layout}. Leave it out, or set layout to ledger."] =
            f => ["run", "--set", "epsilon-round=0.3"],
        ["parties is {n}, and a ledger has {n} parties at most. Lower parties."] =
            f => ["run", "--set", "layout=ledger", "--set", "parties=1001"],
        ["rule is {rule}, which takes {n} parties, and there are {n}. Lower its number, or raise parties."] =
            f => ["run", "--set", "layout=ledger", "--set", "rule=krum:4"],
        ["garbage is {n}, more than the {n} parties. Lower it."] =
            f => ["run", "--set", "layout=ledger", "--set", "garbage=11"],
        ["liars is {n} of {n} parties, and more than two thirds must be honest for any block. Lower liars."] =
            f => ["run", "--set", "layout=ledger", "--set", "liars=5"],
        ["layout is ledger, and '{name}' is numeric, but a ledger supports only classification; set another layout."] =
            f => ["run", "--set", "layout=ledger", "--set", "epsilon-round=1", "--set", $"schema={f.Write("s.json", """{"fields": [{"name": "sick", "type": "boolean"}, {"name": "age", "type": "number"}], "target": "age"}""")}"],
        ["epsilon and epsilon-round are both set. Keep the total, or the epsilon per block."] =
            f => ["run", "--dry-run", "--set", "layout=ledger", "--set", "epsilon=1", "--set", "epsilon-round=1"],
        ["batch is set, but does not apply to a ledger. Set mini-batch instead."] =
            f => ["run", "--dry-run", "--set", "layout=ledger", "--set", "batch=8"],
        ["lr-schedule is epsilon-squared, which needs epsilon-schedule decaying. Set that, or leave lr-schedule out."] =
            f => ["run", "--dry-run", "--set", "layout=ledger", "--set", "lr-schedule=epsilon-squared"],
        ["l2-penalty times lr is above 1, so each block would flip the weights' signs. Lower either."] =
            f => ["run", "--dry-run", "--set", "layout=ledger", "--set", "l2-penalty=100"],
        ["weight-decay is set, but does not apply to a ledger. Set l2-penalty instead."] =
            f => ["run", "--dry-run", "--set", "layout=ledger", "--set", "weight-decay=0.1"],
        ["{key} needs {n} or more data holders, and {n} of the {n} parties have data. Lower it, or raise parties."] =
            f => ["run", "--dry-run", "--set", "layout=ledger", "--set", "computing-nodes=10"],
        ["The model has {n} parameters, and a ledger takes {n} at most. Choose a smaller one."] =
            f => ["run", "--dry-run", "--set", "layout=ledger", "--set", "model=mlp:20000"],
        ["layout is ledger, where each party adds its own noise. See its epsilons with demofl run --dry-run."] =
            f => ["privacy", "plan", "--set", "layout=ledger", "--set", "epsilon=1"],
        ["--expect is not a SHA-256 hash. Give all 64 hexadecimal digits."] =
            f => ["ledger", "verify", f.Path, "--expect", "abc"],
        ["--data needs the columns and scales in the run's model file. Finish the run, or leave --data out."] =
            f => ShowLedger(f, "t.csv"),
        ["--data has no examples with the ledger's {n} features and {n} classes. Give data like the run's."] =
            f => ShowLedger(f, "generated:size=2"),
        ["{folder} holds no ledger. Name the folder of a run with layout ledger."] =
            f => ["ledger", "verify", f.Path],
        ["{folder} has a ledger with different parameters: its data or keys have changed. Put them back, or start another run."] =
            f => LedgerOfOthers(f),
        ["layout is coopetitive, which supports only trees, and model is {model}. Set model to trees, or layout to masked."] =
            f => ["run", "--set", "layout=coopetitive"],
        ["leaders is {n}, and candidates names only {n}. Name more, or lower leaders."] =
            f => ["run", "--set", "candidates=a,b"],
        ["candidates is set, and this layout has no leaders. Leave candidates out."] =
            f => ["run", "--set", "candidates=a,b,c", "--set", "layout=plain"],
        ["leaders is {n}, and {n} are required with layout coopetitive. Leave it out."] =
            f => ["run", "--set", "layout=coopetitive", "--set", "model=trees", "--set", "schema=s.json", "--set", "leaders=5"],
        ["{key} is set, which needs revealed sums, and layout is coopetitive. Leave it out."] =
            f => ["run", "--set", "layout=coopetitive", "--set", "model=trees", "--set", "schema=s.json", "--set", "early-stopping=5"],
        ["Coopetitive trees need the range of '{name}': give it a minimum and a maximum in the schema, or set layout to masked."] =
            f => ["server", "--port", "0", "--folder", f["run"], "--set", "layout=coopetitive", "--set", "model=trees", "--set", "parties=3",
                "--set", $"schema={f.Write("s.json", """{"fields": [{"name": "sick", "type": "boolean"}, {"name": "age", "type": "number"}], "target": "age"}""")}"],
        ["Coopetitive trees support regression only with the loss squared. Use that loss, or set layout to masked."] =
            f => ["server", "--port", "0", "--folder", f["run"], "--set", "layout=coopetitive", "--set", "model=trees", "--set", "parties=3", "--set", "loss=poisson",
                "--set", $"schema={f.Write("s.json", """{"fields": [{"name": "sick", "type": "boolean"}, {"name": "stays", "type": "number"}], "target": "stays"}""")}"],
        ["strategy and server-optimizer are set, and both make the next model. Leave one of them out."] =
            f => ["run", "--set", "strategy=unix:s", "--set", "server-optimizer=adam"],
        ["strategy is set, and rule {rule} selects the parties itself. Leave one of them out."] =
            f => ["run", "--set", "strategy=unix:s", "--set", "rule=group-median:3"],
        ["server-lr is {n}, and server-optimizer none takes no steps of its own. Use server-optimizer momentum:0 for plain steps."] =
            f => ["run", "--set", "server-lr=0.5"],
        ["solver is lbfgs, which needs model linear, a schema, exact averaging, and the usual or huber loss. Set solver to sgd."] =
            f => ["run", "--set", "solver=lbfgs"],
        ["{key} is set, but does not apply to solver lbfgs. Remove one of them."] =
            f => ["run", "--set", "solver=lbfgs", "--set", "model=linear", "--set", "schema=s.json", "--set", "lr=1"],
        ["averaging is exact, but {key} is set, which needs clipped averaging. Remove one of them."] =
            f => ["run", "--set", "averaging=exact", "--set", "clip=2"],
        ["best-by is {name}, which is not among the job's metrics. Add it to metrics."] =
            f => ["run", "--set", "best-by=dice"],
        ["{key} relies on the parties' own metrics, which a robust rule does not protect. Remove it, or set rule to mean."] =
            f => ["run", "--set", "metrics=dice", "--set", "rule=group-median:3"],
        ["model is external, and its tensors must be defined by a file. Set start to a safetensors file."] =
            f => ["run", "--set", "model=external", "--set", "evaluate=false"],
        ["model is external, and the server cannot evaluate it. Set evaluate to false; the parties' own metrics are reported."] =
            f => ["run", "--set", "model=external", "--set", "start=w.safetensors"],
        ["start: there is no file {file}. Name a safetensors file, or use start: {word}."] =
            f => StartLine(f["none"]),
        ["start: the {key} in {file} is not valid for this job. Set that key in the job."] =
            f => [.. StartLine(Start(f, "w", 1, new() { ["job.lr"] = "-1" })), "--set", "model=external", "--set", "evaluate=false"],
        ["start: {file} does not fit the model {model}: {differences}"] =
            f => StartLine(Start(f, "head.bias", 1)),
        ["start: {file} holds {value} at parameter {n}, in '{name}'. Export a model whose values are finite."] =
            f => StartLine(Start(f, "head.bias", float.NaN)),
        ["start: {file} is more than a federation trains: {n} parameters in {n} tensors, whose names have up to {n} bytes. Export a smaller model."] =
            f => StartLine(Start(f, new string('x', 257), 1)),
        ["The model has {n} parameters, and the limit {reason} is {n}. Train a smaller model."] =
            f => ["run", "--dry-run", "--set", $"data={Grey}", "--set", "model=mlp:32768,32768"],
        ["start: {file}: its metadata '{name}' is not a JSON array of its tensors' names. Write the file again."] =
            f => StartLine(Start(f, "w", 1, new() { ["buffers"] = "w" })),
        ["start: {file}: its fingerprint of frozen weights is too long. Write the file again with save_start()."] =
            f => StartLine(Start(f, "w", 1, new() { ["frozen_fingerprint"] = new string('x', 600_000) })),
        ["start: {file}: {reason}"] =
            f => StartLine(f.Write("w.safetensors", "not a model at all, but long enough to have a length")),
    };

    private static string[] StartLine(string file) => ["run", "--dry-run", "--set", $"data={Grey}", "--set", $"start={file}"];

    /// <summary>A model of one value.</summary>
    private static string Start(TemporaryFolder f, string tensor, float value, Dictionary<string, string>? metadata = null)
    {
        Safetensors.Write(f["w.safetensors"], new ParameterLayout([new TensorShape(tensor, [1])]), [value], metadata);
        return f["w.safetensors"];
    }

    /// <summary>A run whose keys are gone, and made anew.</summary>
    private static string[] ShowLedger(TemporaryFolder f, string data)
    {
        _ = LedgerOfOthers(f);
        return ["ledger", "show", f["run"], "--out", f["ledger.html"], "--data", data];
    }

    private static string[] LedgerOfOthers(TemporaryFolder f)
    {
        using var key = Identity.IdentityKey.Create();
        new LedgerFolder(f["run", "ledger"]).Begin(new LedgerTerms { Holders = [new LedgerHolder("holder-001", [.. key.PublicKey.Span])], Columns = 64, Classes = 3 });
        return ["run", "--set", "layout=ledger", "--set", $"data={Grey}", "--set", "parties=1", "--set", "epsilon-round=1", "--folder", f["run"], "--resume"];
    }
}
