using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Protocol;
using DemoFl.Sites;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class PolicyReaderTests : FolderTests
{
    private static readonly string Id = new('a', 64);

    /// <summary>Per key: values that are allowed, then values that are not.</summary>
    public static TheoryData<string, string[], string[]> Ranges => new()
    {
        { "servers", ["fl", $"[fl, {Id}]"], ["FL", "[]", $"{Id}b", "''", "[fl, [x]]"] },
        { "runs", [new string('0', 32)], ["7", new string('A', 32)] },
        { "models", ["mlp:*", "[softmax, external]", "'*'"], ["'m*p'", "[]"] },
        { "subjects", ["histogram", "[histogram, mean]"], ["[]", "'A plot'"] },
        { "level", ["strict", "trial=dp", "[dp, trial=audited]"], ["open", "[]", "[dp, strict]", "=dp", "[a=dp, a=dp]", "a=b=dp"] },
        { "layouts", ["masked", "[masked, rotating]"], ["open", "[masked, Plain]", "[]"] },
        { "min-leaders", ["1", "15"], ["0", "16", "+3", "3.0"] },
        { "min-k", ["1", "65536"], ["0", "65537", "[3]"] },
        { "leaders", [Id, $"[{Id}]", "alice"], ["Alice", $"{Id}b", "[]"] },
        { "lead", ["true", "false"], ["yes", ""] },
        { "max-epochs", ["1", "1000"], ["0", "1001"] },
        { "min-upload-deadline", ["1s", "24h"], ["999ms", "10", "25h"] },
        { "max-rounds", ["1", "1000000000"], ["0", "many"] },
        { "max-rounds-a-day", ["1", "1000000000"], ["0", "-1"] },
        { "standardize", ["true", "false", "False"], ["yes", ""] },
        { "plans", ["true", "false", "False"], ["yes", ""] },
        { "projects", ["true", "false"], ["ask", ""] },
        { "max-project-days", ["1", "36500"], ["0", "36501"] },
        { "by-site", ["true", "false"], ["ask", ""] },
        { "signed-code", ["true", "false"], ["ask", ""] },
        { "two-sites", ["true"], ["2", ""] },
        { "fixed-parties", ["true", "false"], ["wait", ""] },
        { "training", ["true", "false"], ["never", ""] },
        { "hybrid-keys", ["true", "True", "false"], ["yes", ""] },
        { "max-epsilon", ["0.5", "1000"], ["0", "1001", "-1", "low"] },
        { "max-delta", ["1e-9", "0.01"], ["0", "0.1"] },
        { "columns", ["[age, dose]", "age"], ["[]", "[[age]]", "{a: b}"] },
        { "data-share", ["1", "0.25"], ["0", "1.01", "-0.5", "NaN"] },
    };

    [Fact]
    public void Ranges_OfThisTest_CoverEveryKey() =>
        Assert.Equal(PolicySettings.All.Select(s => s.Key).Order(StringComparer.Ordinal), Ranges.Select(r => r.Data.Item1).Order(StringComparer.Ordinal));

    [Theory]
    [MemberData(nameof(Ranges))]
    public void Read_EachKey_TakesItsRangeAndNothingBeyond(string key, string[] good, string[] bad)
    {
        foreach (string value in good)
        {
            bool isDefault =
                (key, value) is ("standardize" or "training" or "plans" or "projects" or "lead", "true")
                    or ("fixed-parties", "false")
                    or ("hybrid-keys" or "signed-code", _);
            Assert.Equal(isDefault, Read($"{key}: {value}\n") == new OwnerPolicy());
        }

        foreach (string value in bad)
        {
            Assert.StartsWith($"{Folder["policy.yaml"]}:1: {key} ", Refusal($"{key}: {value}\n"), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Read_File_SetsWhatItSaysAndLimitsNothingElse()
    {
        var policy = Read("# ours\nmodels: [mlp:*, external]\nlayouts: masked\nmin-k: 5\nmax-rounds-a-day: 20\nmin-upload-deadline: 1m\ndata-share: 0.5\nstandardize: false\n");
        Assert.Equal(["mlp:*", "external"], policy.Models!);
        Assert.Equal([Layout.Masked], policy.Layouts!);
        Assert.Equal((5, 20L, TimeSpan.FromMinutes(1), 0.5, false), (policy.MinKMin, policy.MaxRoundsADay, policy.MinUploadDeadline, policy.DataShare, policy.Standardize));
        Assert.Equal((null, null, null, null, null), (policy.Servers, policy.MinLeaders, policy.MaxRounds, policy.Columns, policy.Leaders));
        Assert.Equal(new OwnerPolicy(), Read(""));
    }

    [Fact]
    public void Read_SeveralErrors_AllComeWithTheirLines()
    {
        string path = Folder["policy.yaml"];
        Assert.Equal(
            [
                $"{path}:1: unknown key 'model'; did you mean 'models'?", $"{path}:2: min-k is 'few'; allowed: 1 to 65536.",
                $"{path}:4: max-epochs takes one value, not a list or a map.", $"{path}:5: columns takes one value or a list of values, not a map.",
            ],
            Refusal("model: cnn\nmin-k: few\nlayouts: masked\nmax-epochs: [1, 2]\ncolumns: {a: b}\n").Split('\n'));
    }

    [Theory]
    [InlineData("models: [", ":2: not YAML")]
    [InlineData("min-k: 3\nmin-k: 4\n", ":2: 'min-k' is given twice")]
    [InlineData("- models\n", ": a policy file is a list of 'key: value' lines.")]
    public void Read_NotAPolicyFile_SaysWhere(string content, string words) => Assert.StartsWith($"{Folder["policy.yaml"]}{words}", Refusal(content), StringComparison.Ordinal);

    private OwnerPolicy Read(string content) => PolicyReader.Read(Folder.Write("policy.yaml", content));

    private string Refusal(string content) => Assert.Throws<SettingsException>(() => Read(content)).Message;
}
