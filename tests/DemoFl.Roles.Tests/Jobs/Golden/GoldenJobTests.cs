using DemoFl.Ledger;

namespace DemoFl.Jobs.Tests.Golden;

/// <summary>
/// A stored run resumes only if its job has the same canonical text, which includes the hashes of its files and first state. Each entry
/// of jobs.txt has a release with settings, that text, and the resolved keys that a resumed run may change. A release's job also names
/// the keys in stored-keys.txt, as its runs stored them. Entries are added, and never changed.
/// </summary>
public sealed class GoldenJobTests : FolderTests
{
    private const string Schema = """
        {"target": "died", "fields": [
          {"name": "age", "type": "number", "constraints": {"minimum": 0, "maximum": 100}},
          {"name": "days", "type": "number", "constraints": {"minimum": 0, "maximum": 100}},
          {"name": "arm", "type": "string", "categories": ["a", "b"]},
          {"name": "died", "type": "boolean"}]}
        """;

    public static TheoryData<string> Jobs => [.. Entries.Select(entry => entry[0])];

    private static IEnumerable<string[]> Entries => LinesOf("jobs.txt").Where(line => line.Length > 0).Chunk(3);

    [Theory]
    [MemberData(nameof(Jobs))]
    public void Job_OfEveryTaskVariantAndRelease_KeepsItsCanonicalText(string job)
    {
        Folder.Write("schema.json", Schema);
        Folder.Write("table.csv", "age,died\n" + string.Concat(Enumerable.Range(0, 40).Select(i => $"{i},{i % 2}\n")));
        Safetensors.Write(Folder["start.safetensors"], new ParameterLayout([new TensorShape("w", [2])]), [1, 2]);
        string[] words = job.Split(' ');
        var stored = LinesOf("stored-keys.txt").Select(line => line.Split(' ')).FirstOrDefault(keys => keys[0] == words[0]) ?? [""];
        var values = JobFile.Read(
            null,
            [.. stored[1..], .. words[1..].Select(word => word.Replace("@/", Place, StringComparison.Ordinal))]
        );
        string[] resolved = ["task", "rounds", "averaging", "solver", "tenure"];

        string[] found = [job, TextOf(values), string.Join(' ', resolved.Select(key => $"{key}={values.Texts[key]}"))];
        Assert.Equal(Entries.First(entry => entry[0] == job), found);
        Assert.Equal(values.Identity, JobFile.Read(null, [.. values.Texts.Select(text => $"{text.Key}={text.Value}")]).Identity);
    }

    private string Place => Folder["x"][..^1];

    private static string[] LinesOf(string name) =>
        File.ReadAllLines(Path.Combine(Repository.Root, "tests/DemoFl.Roles.Tests/Jobs/Golden", name));

    private string TextOf(JobValues values)
    {
        if (!values.IsLedger)
        {
            return JobFactory.Make(values).Text.Replace(Place, "@/", StringComparison.Ordinal);
        }

        var holders = new LedgerKeys(values).LocalNames.Select(name => new LedgerHolder(name, []));
        var terms = LedgerJob.TermsOf(values, LedgerJob.WithoutExamples(values).Train, [.. holders]);
        return $"{values.Identity.Replace(Place, "@/", StringComparison.Ordinal)} terms-sha256={terms.Hash}";
    }
}
