using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace DemoFl.Jobs.Tests;

/// <summary>The published reference and schema say what the reader does.</summary>
public sealed class JobReferenceTests
{
    public static TheoryData<string> Keys => [.. JobSettings.All.Select(s => s.Key)];

    private static JsonObject Schema => JsonNode.Parse(JobReference.Schema)!.AsObject();

    [Fact]
    public void Text_EveryKey_HasALineWithItsDefaultAndRange()
    {
        string[] lines = JobReference.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(JobSettings.All.Count, lines.Length);
        Assert.All(JobSettings.All.Zip(lines), pair =>
        {
            Assert.StartsWith(pair.First.Key, pair.Second, StringComparison.Ordinal);
            Assert.Contains($" {ListedDefaults.Of(pair.First) ?? "unset"} ", pair.Second, StringComparison.Ordinal);
            Assert.EndsWith($"({pair.First.Range})", pair.Second, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Schema_Properties_AreTheKeysAndNoOthers()
    {
        Assert.Equal(JobSettings.All.Select(s => s.Key), Schema["properties"]!.AsObject().Select(p => p.Key));
        Assert.False(Schema["additionalProperties"]!.GetValue<bool>());
    }

    [Theory]
    [MemberData(nameof(Keys))]
    public void Schema_LimitsOfAKey_AreTheReaders(string key)
    {
        var property = Schema["properties"]![key]!.AsObject();
        Assert.True(Accepts(key, property["default"]?.ToString() ?? JobSettings.Named(key).Default));
        if (property["enum"] is JsonArray choices)
        {
            Assert.All(choices, c => Assert.True(Accepts(key, c!.ToJsonString().Trim('"'))));
            return;
        }

        switch (property["type"] is JsonArray types ? string.Join(" or ", types) : property["type"]!.GetValue<string>())
        {
            case "object or string":
                Assert.True(Accepts(key, "{a: {b: [1]}}"));
                Assert.False(Accepts(key, "[1]"));
                break;
            case "string or array":
            case "string" when key == "best-by":
                Assert.All(
                    (string[])["dice", "min:mae", "f1, top-5", "1st", "", "a,", "max:dice", new('x', 32), new('x', 33)],
                    t => Assert.Equal(Regex.IsMatch(t, property["pattern"]!.GetValue<string>()), Accepts(key, t)));
                break;
            case "integer":
                var (low, high) = (property["minimum"]!.GetValue<long>(), property["maximum"]!.GetValue<long>());
                Assert.True(Accepts(key, Text(low)) && Accepts(key, Text(high)));
                Assert.False(Accepts(key, Text((Int128)low - 1)) || Accepts(key, Text((Int128)high + 1)));
                break;
            case "number":
                var (least, most) = (property["minimum"]!.GetValue<double>(), property["maximum"]!.GetValue<double>());
                Assert.True(Accepts(key, Text(least)) && Accepts(key, Text(most)));
                Assert.False(Accepts(key, Text(double.BitDecrement(least))) || Accepts(key, Text(double.BitIncrement(most))));
                break;
            case "string" when key == "server-optimizer":
                Assert.All(
                    (string[])["none", "momentum", "momentum:0.5", "adam", "yogi:0.9,0.99,1e-3", "sgd", "adam:0.9", "momentum:0.5,0.5", "none:1", "", "yogi:a,b,c"],
                    t => Assert.Equal(Regex.IsMatch(t, property["pattern"]!.GetValue<string>()), Accepts(key, t)));
                break;
            case "string" when key == "strategy":
                Assert.All(
                    (string[])["none", "unix:/run/strategy.sock", "http://127.0.0.1:7071", "http://[::1]:1", "", "unix:", "http://10.0.0.1:7071", "https://127.0.0.1:7071", "halfway"],
                    t => Assert.Equal(Regex.IsMatch(t, property["pattern"]!.GetValue<string>()), Accepts(key, t)));
                break;
            case "string" when key == "class-weights":
                Assert.All(
                    (string[])["equal", "1/2.5", "0/1/3", "1", "", "1/", "-1/2", "a/b", "1,2"],
                    t => Assert.Equal(Regex.IsMatch(t, property["pattern"]!.GetValue<string>()), Accepts(key, t)));
                break;
            case "string" when key == "rule":
                Assert.All(
                    (string[])["nearest", "nearest:1", "krum:9999", "trimmed-mean:20", "median", "krum", "krum:0", "krum:007", "krum:10000", "mean:1", "", "best", "nearest:", "fltrust", "group-median:3", "group-median:999", "group-median:2", "group-median:1000", "group-median:"],
                    t => Assert.Equal(Regex.IsMatch(t, property["pattern"]!.GetValue<string>()), Accepts(key, t)));
                break;
            case "string" when key == "writers":
                Assert.All(
                    (string[])["turns", "work", "work:1", "work:9999", "work:0", "work:10000", "work:01", "turns:1", "", "work:"],
                    t => Assert.Equal(Regex.IsMatch(t, property["pattern"]!.GetValue<string>()), Accepts(key, t)));
                break;
            case "string" when key == "runtime":
                Assert.All(
                    (string[])["gpu", "r_4-3", "", "GPU", "a.b", new('x', 40), new('x', 41)],
                    t => Assert.Equal(Regex.IsMatch(t, property["pattern"]!.GetValue<string>()), Accepts(key, t)));
                break;
            case var _ when key == "settle-after":
                Assert.True(Accepts(key, "1s") && Accepts(key, "720h"));
                Assert.False(Accepts(key, "999ms") || Accepts(key, "721h") || Accepts(key, "soon"));
                break;
            case "string" when property["pattern"] is { } pattern:
                Assert.All((string[])["500ms", "1.5s", ".5s", "2m", "1.s"], t => Assert.Matches(pattern.GetValue<string>(), t));
                Assert.All((string[])["", "5", "s", "5 s", "-1s", "1d", ".s", "1s\n2"], t =>
                {
                    Assert.DoesNotMatch(pattern.GetValue<string>(), t);
                    Assert.False(Accepts(key, t));
                });
                break;
            case var _ when key == "computing-nodes":
                Assert.All(
                    (string[])["2", "a", "a, b.c", "", "-1", "a,", "../a"],
                    t => Assert.Equal(Regex.IsMatch(t, property["pattern"]!.GetValue<string>()), Accepts(key, t)));
                break;
            case var _ when key == "models":
                Assert.True(Accepts(key, "a,b,c,d,e,f,g,last=h"));
                Assert.False(Accepts(key, "a,b,c,d,e,f,g,h,i") || Accepts(key, ""));
                break;
            case var _ when key is "sites" or "candidates":
                Assert.True(Accepts(key, $"a, {new string('x', 63)}"));
                Assert.False(Accepts(key, new string('x', 64)) || Accepts(key, ""));
                break;
            default:
                int longest = property["maxLength"]!.GetValue<int>();
                Assert.True(Accepts(key, new string('x', longest)));
                Assert.False(Accepts(key, new string('x', longest + 1)) || Accepts(key, ""));
                break;
        }
    }

    [Fact]
    public void Guide_EveryKeyAndRule_HasItsLine()
    {
        string guide = JobReference.Markdown;
        Assert.All(JobSettings.All, s => Assert.Single(Regex.Matches(guide, $@"(?m)^\| `{s.Key}` \| {Regex.Escape(ListedDefaults.Cell(s))} \|.*(fixed|may change) \|$")));
        Assert.All(JobSettings.Rules, c => Assert.Contains($": {c.Rule}.\n", guide, StringComparison.Ordinal));
    }

    private static bool Accepts(string key, string text) => JobSettings.All.Single(s => s.Key == key).Read(text) is not null;

    private static string Text<T>(T number)
        where T : IFormattable => number.ToString(null, CultureInfo.InvariantCulture);
}
