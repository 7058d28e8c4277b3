using System.Text.RegularExpressions;
using DemoFl.Cli.Tests.Hosts;
using DemoFl.Relay.Audit;

namespace DemoFl.Cli.Tests.Damage;

/// <summary>
/// Cuts a file of a service's folder, or changes one byte. Every answer must then be as before, or name the file. With
/// <c>DEMOFL_DAMAGE_SWEEP=N</c>, every file is damaged in both ways at N positions; without, a few files are.
/// </summary>
[Slow]
public sealed class DamagedServiceTests(ITestOutputHelper output) : IDisposable
{
    private static readonly (string File, bool Cuts)[] Quick =
    [
        ("jobs/0002/model.json", true),
        ("jobs/0003/job.json", false),
        ("jobs/0003/result.txt", true),
        ("jobs/0004/events.jsonl", false),
        ("jobs/0004/best.safetensors", false),
    ];

    private readonly TemporaryFolder _folder = TemporaryFolder.InMemory();
    private readonly Dictionary<int, Dictionary<string, string>> _expected = [];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Service_OneDamagedFile_IsNamedOrChangesNoAnswer()
    {
        await MakeAsync();
        var trials = int.TryParse(Environment.GetEnvironmentVariable("DEMOFL_DAMAGE_SWEEP"), out int positions)
            ? from path in Directory.GetFiles(_folder["intact"], "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            where new FileInfo(path).Length > 0
            from position in Enumerable.Range(1, positions)
            from cuts in (bool[])[true, false]
            select (File: Path.GetRelativePath(_folder["intact"], path).Replace('\\', '/'), Cuts: cuts, At: position / (positions + 1.0))
            : Quick.Select(trial => (trial.File, trial.Cuts, At: 0.5));
        var named = new List<string>();
        var harmless = new List<string>();
        var wrong = new List<string>();
        foreach (var (file, cuts, at) in trials)
        {
            try
            {
                (await IsNamedAsync(file, cuts, at) ? named : harmless).Add(file);
            }
            catch (Exception e)
            {
                wrong.Add($"{file}, {(cuts ? "cut" : "changed")} at {at:0.00}: {e.GetType().Name}: {e.Message}");
            }
        }

        output.WriteLine($"{named.Union(harmless).Count()} files: {named.Count} times named, {wrong.Count} times wrong");
        output.WriteLine($"{harmless.Count} times without effect: {string.Join(", ", harmless.Distinct())}");
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    private async Task<bool> IsNamedAsync(string file, bool cuts, double at)
    {
        int job = file.Split('/') is ["jobs", var number, _, ..] ? int.Parse(number) : ServiceInspection.LastFinished;
        if (!_expected.TryGetValue(job, out var expected))
        {
            expected = (await InspectAsync(job, () => { })).Answers;
            _expected[job] = expected;
            Assert.StartsWith("Verified: 5 jobs", expected["verify"], StringComparison.Ordinal);
        }

        var seen = await InspectAsync(job, () => Damage(_folder["hub", file], cuts, at));

        // A list of results has the name too, so the name must come with a complaint.
        string name = file == "audit.jsonl" ? "(audit.jsonl|No line in)" : Regex.Escape(Path.GetFileName(file));
        bool Names(string text) => Regex.IsMatch(text, $@"{name}(:|'? (is|ends|holds|has|does|lacks) | /)");
        foreach (var (question, answer) in seen.Answers)
        {
            Assert.True(answer == expected.GetValueOrDefault(question) || Names(answer), $"{question} gives {answer}");
        }

        bool isNamed = seen.Said.Any(Names);
        Assert.True(isNamed || expected.Keys.All(seen.Answers.ContainsKey), $"answers are missing: {string.Concat(seen.Said)}");
        if (file.StartsWith("jobs/0", StringComparison.Ordinal))
        {
            bool isOpenLog = job > ServiceInspection.LastFinished && file.EndsWith("events.jsonl", StringComparison.Ordinal);
            Assert.True(!isNamed || isOpenLog || Names(seen.Answers[ServiceInspection.Backup]), "the backup passes");
            Assert.False(seen.Answers.ContainsKey("start"), "one job stops the service");
        }

        return isNamed;
    }

    private static void Damage(string path, bool cuts, double at)
    {
        byte[] bytes = File.ReadAllBytes(path);
        int position = (int)(bytes.Length * at);
        if (cuts)
        {
            // An open log that is cut between two lines is an earlier state of itself.
            bytes = bytes[..(position > 0 && bytes[position - 1] == '\n' ? position - 1 : position)];
        }
        else
        {
            bytes[position] ^= 1;
        }

        File.WriteAllBytes(path, bytes);
    }

    private async Task<ServiceInspection> InspectAsync(int job, Action damage)
    {
        foreach (string used in new[] { _folder["hub"], _folder["desk"] }.Where(Directory.Exists))
        {
            Directory.Delete(used, recursive: true);
        }

        TemporaryFolder.Copy(_folder["intact"], _folder["hub"]);
        damage();
        string log = _folder["intact", "jobs", $"{job:0000}", "events.jsonl"];
        var inspection = new ServiceInspection(_folder["hub"], _folder["desk"]);
        await inspection.RunAsync(
            job,
            File.Exists(log) ? File.ReadLines(log).Count() : 0,
            $"{AuditTrail.Verify(_folder["intact"]).Last.Hash}"
        );
        return inspection;
    }

    /// <summary>Finished training, trees and statistics; then a training with committed rounds, and one that has not begun.</summary>
    private async Task MakeAsync()
    {
        string[] training = ["model=softmax", "solver=sgd", "server-optimizer=adam", $"data={_folder.Write("test.csv", SampleJobs.Table)}"];
        string schema = $"schema={_folder.Write("schema.json", SampleJobs.Schema)}";
        await using (var console = new SharedConsole())
        {
            await using var service = await ServiceInspection.StartServiceAsync(_folder["hub"]);
            foreach (int i in Enumerable.Range(0, 3))
            {
                string line =
                    $"node --stay --train-unasked --allow trees --allow statistics --parts 3 --index {i} " + $"--name site-{i} --server";
                _ = console.Start([
                    .. line.Split(' '),
                    $"{service.Address}",
                    "--keys",
                    _folder["keys"],
                    "--data",
                    _folder.Write($"{i}.csv", SampleJobs.Table),
                ]);
            }

            await console.RunAsync(["token", "create", "ann", "--role", "analyst", "--out", _folder["ann.token"], .. service.Connection]);
            await SubmitAsync(waits: true, [.. training, "rounds=3"]);
            await SubmitAsync(waits: true, ["task=trees", "rounds=1", "max-depth=1"]);
            await SubmitAsync(waits: true, ["task=statistics"]);
            await SubmitAsync(waits: false, [.. training, "rounds=100000"]);
            await SubmitAsync(waits: false, training);
            _ = console.Start(["job", "logs", "4", "--json", .. service.Connection]);
            await console.LineAsync("""{"event":"round","round":3,""");

            Task SubmitAsync(bool waits, string[] settings)
            {
                string[] all = [schema, "parties=3", "election-window=0s", "heartbeat=30s", .. settings];
                string[] command = waits ? ["job", "submit", "--wait"] : ["job", "submit"];
                return console.RunAsync([.. command, .. service.Connection, .. all.SelectMany(setting => new[] { "--set", setting })]);
            }
        }

        Directory.Move(_folder["hub"], _folder["intact"]);
    }
}
