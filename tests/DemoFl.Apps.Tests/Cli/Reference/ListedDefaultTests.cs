using System.Text.RegularExpressions;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Sites;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>
/// Writing a default that a reference lists changes nothing. Keys and values are read from the references, so a new key is covered.
/// If one fails here, correct its default or add it to <see cref="ListedDefaults.Cases"/>.
/// </summary>
public sealed partial class ListedDefaultTests
{
    private const string External = "model=external start=s.safetensors evaluate=false";

    /// <summary>Each job, with the label that fits it besides those of its variants.</summary>
    private static readonly (string Keys, string? Label)[] Samples =
    [
        ("", null),
        ("parties=3", null),
        ("mode=sofl", null),
        ("layout=plain", null),
        ("schema=s.json", null),
        ("schema=s.json model=linear", "linear"),
        ("schema=s.json model=linear solver=lbfgs", null),
        ("schema=s.json model=linear solver=sgd", null),
        ("epsilon=1", null),
        (External, null),
        ($"{External} epsilon=1", null),
        ($"{External} epsilon=1 unit=owner", null),
        ("schema=s.json model=trees", null),
        ("schema=s.json model=trees epsilon=1", null),
        ("schema=s.json model=trees layout=coopetitive", null),
        ("layout=ledger", null),
        ("layout=ledger model=mlp:4 epsilon=1", null),
        ("layout=ledger lr-schedule=sqrt", null),
        ("compress=8", "clipped"),
        ("sites=a,b,c,d", "sites"),
        ("upload-deadline=10s", "fixed deadlines"),
        ("task=statistics schema=s.json parties=5", null),
        ("task=statistics schema=s.json epsilon=1", null),
        ("task=histogram column=x", null),
        ("task=table-one schema=s.json", null),
        ("task=regression schema=s.json formula=y~x", null),
        ("task=validate schema=s.json formula=y~x", null),
        ("task=survival schema=s.json formula=Surv(t,y)~x", null),
        ("task=cox schema=s.json formula=Surv(t,y)~x", null),
        ("""task=study schema=s.json purpose=p questions={"a":{"task":"table-one"}}""", null),
    ];

    /// <summary>The sample has every key of the first job, every default with a label, and a third of the rest.</summary>
    [Fact]
    public void JobReference_EachDefaultWrittenOut_GivesTheSameJob()
    {
        var cells = Row().Matches(JobReference.Markdown).ToDictionary(row => row.Groups["key"].Value, row => row.Groups["cell"].Value);
        Assert.Equal(JobSettings.All.Count, cells.Count);
        Assert.All(Samples, (sample, number) =>
        {
            string[] keys = sample.Keys.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            var job = JobFile.Read(null, keys);
            string?[] labels = ["", sample.Label, .. JobSettings.Variants.Where(v => v.Holds(job.Texts)).Select(v => v.Label)];
            foreach (var (index, (key, cell)) in cells.Index().Where(cell => !job.IsGiven(cell.Item.Key)))
            {
                var fitting = Default().Matches(cell).Last(match => labels.Contains(match.Groups["label"].Value));
                var listed = fitting.Groups["value"];
                bool isSampled = number == 0 || fitting.Groups["label"].Success || (number + index) % 3 == 0;
                if (listed.Success && (isSampled || Effort.IsExhaustive))
                {
                    AssertSame(job, [.. keys, $"{key}={listed.Value}"]);
                }
            }
        });
    }

    [Fact]
    public void JobSchema_EachDefaultWrittenOut_GivesTheSameJob()
    {
        var listed = JsonNode.Parse(JobReference.Schema)!["properties"]!.AsObject().Where(key => key.Value!["default"] is not null);
        string[] written = [.. listed.Select(key => $"{key.Key}={key.Value!["default"]}")];
        var job = JobFile.Read(null, []);
        Assert.Contains("rounds=10", written);
        Assert.All(written, key => AssertSame(job, [key]));
        AssertSame(job, written);
    }

    [Fact]
    public void PolicyReference_EachDefaultWrittenOut_GivesTheSamePolicy()
    {
        PolicySetting[] listed = [.. PolicySettings.All.Where(setting => PolicyDefault().IsMatch(setting.Meaning))];
        var empty = new OwnerPolicy();
        Assert.NotEmpty(listed);
        Assert.All(listed, setting =>
        {
            var written = setting.Apply(empty, [PolicyDefault().Match(setting.Meaning).Value.TrimEnd('.')]);
            Assert.NotNull(written);

            // MaxDelta acts only through the budget.
            Assert.Equal(empty.Budget, written.Budget);
            Assert.Equal(empty, written with { MaxDelta = null });
        });
    }

    private static void AssertSame(JobValues job, string[] keys)
    {
        string[] changes = [.. Effects(JobFile.Read(null, keys)).Except(Effects(job))];
        Assert.True(changes is [], $"Writing {keys[^1]} gives {string.Join(", ", changes)}.");
    }

    /// <summary>Every resolved value, and the decisions that depend on whether a key was written.</summary>
    private static string[] Effects(JobValues job)
    {
        var resolved = job.IsLedger ? new LedgerKeys(job).WithAdaptiveDefaults(stored: null) : job;
        return [.. resolved.Texts.Select(text => $"{text.Key}={text.Value}"), $"waits={PartyLossKey.Waits(job)}"];
    }

    [GeneratedRegex(@"^\| `(?<key>[^`]+)` \| (?<cell>[^|]+) \|", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex(@"(?:^|\((?<label>[^:]+): )(?:`(?<value>[^`]*)`|unset)")]
    private static partial Regex Default();

    [GeneratedRegex(@"(?<=Default: )[^\s,;]+")]
    private static partial Regex PolicyDefault();
}
