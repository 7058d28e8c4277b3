using System.Text.RegularExpressions;
using DemoFl.Cli.Tests.Deployment;

namespace DemoFl.Cli.Tests.Manual;

public sealed partial class TutorialTests
{
    /// <summary>The README's other example, for training, runs in <see cref="Python.VirtualEnvironment"/>.</summary>
    [UnixFact]
    public async Task Readme_StudyAsTyped_PrintsTheQuotedHazardRatios()
    {
        var example = StudyExample().Match(File.ReadAllText(Path.Combine(Repository.Root, "README.md")));
        Assert.True(example.Success);

        string output = await new Guide(Folder).TypeAsync(example.Groups["commands"].Value);

        Assert.Contains(example.Groups["output"].Value, output, StringComparison.Ordinal);
    }

    [GeneratedRegex(@"```sh\n(?<commands>demofl data example[^`]+)```\s+```text\n(?<output>[^`]+)\n```", RegexOptions.ExplicitCapture)]
    private static partial Regex StudyExample();
}
