using System.Text;
using DemoFl.Cli.Tests.Errors;

namespace DemoFl.Cli.Tests.Runs;

public sealed class SimulateCommandTests : FolderTests
{
    [Fact]
    public async Task Invoke_BuiltInModel_CommitsItsRoundsAndStatesTheTraffic()
    {
        var (exitCode, output, _) = await SimulateAsync("--set parties=5 --set rounds=2 --set model=softmax");

        Assert.Equal(0, exitCode);
        Assert.Contains("2 rounds committed", output, StringComparison.Ordinal);
        Assert.Matches(@"the server would have received about [1-9][\d.]* [kM]B and sent [1-9]", output);
        Assert.Contains(File.ReadLines(Folder["run/parties.jsonl"]), line => line.Contains("node-002", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("--dropout 1", "--dropout is {n}. Give a probability from 0 to below 1.")]
    [InlineData(
        "--set parties=3 --dropout 0.1",
        "--dropout is set, but each round of this job needs all of its parties. Leave it out, or select more than k-min."
    )]
    [InlineData(
        "--set upload-deadline=5s",
        "{key} is set, but a simulation has no deadlines. Leave it out, or run the job with the protocol."
    )]
    [InlineData(
        "--set layout=ledger",
        "layout is ledger, whose result depends on the parties' consensus, which a simulation leaves out. Run the job with the protocol."
    )]
    [InlineData(
        "--set partition=dirichlet:1:0",
        "Cannot split by '{scheme}': '{text}' is not a least number of examples from 1 on. Known are {schemes}."
    )]
    public async Task Invoke_UnusableOption_IsRefused(string line, string message)
    {
        var (exitCode, _, error) = await SimulateAsync(line);

        ErrorTable.AssertSays(message, exitCode, error);
    }

    [Theory]
    [InlineData("w", 0, "", "{name} has no trainer. Give its address.")]
    [InlineData("w", 0, "--trainer-host NOBODY", "The trainers at {address} cannot be reached: {reason}.")]
    [InlineData(
        "round_sums.a",
        0,
        "",
        "The model has tensors named {prefix}, which only a strategy can read. Set strategy, or rename them."
    )]
    [InlineData(
        "round_sums.a",
        0,
        "--set strategy=NOBODY --set compress=8",
        "The model has tensors named {prefix}, whose sums need exact averaging. Leave out epsilon, rule, compress, "
            + "ring 16 and the keys of clipped averaging."
    )]
    [InlineData(
        "round_sums.a",
        1,
        "--set strategy=NOBODY",
        "The model has tensors named {prefix}, which are not zero in the start model. Set them to zero."
    )]
    public async Task Invoke_UnusableJobOfTrainers_IsRefused(string tensor, float value, string line, string message)
    {
        byte[] header = Encoding.UTF8.GetBytes($$$"""{"{{{tensor}}}":{"dtype":"F32","shape":[1],"data_offsets":[0,4]}}""");
        string start = Folder["start.safetensors"];
        File.WriteAllBytes(start, [.. BitConverter.GetBytes((long)header.Length), .. header, .. BitConverter.GetBytes(value)]);
        string own = line.Replace("NOBODY", $"unix:{Folder["nobody"]}", StringComparison.Ordinal);

        var (exitCode, _, error) = await SimulateAsync($"--set start={start} --set parties=3 --trainer in-process {own}");

        ErrorTable.AssertSays(message, exitCode, error);
    }

    [Fact]
    public async Task Invoke_PartyWhoseTableBreaksTheSchema_IsRefused()
    {
        const string Schema = """{"fields":[{"name":"a","type":"number"},{"name":"y","type":"number"}],"target":"y"}""";
        string rows = string.Concat(Enumerable.Range(0, 60).Select(row => $"{row},{row % 7}\n"));
        string good = Folder.Write("good.csv", $"a,y\n{rows}");
        string bad = Folder.Write("bad.csv", $"a,y\n{rows}many,1\n");
        string job = $"--set schema={Folder.Write("schema.json", Schema)} --set model=linear";

        var (exitCode, _, error) = await SimulateAsync($"{job} --party ada={good} --party bob={good} --party cleo={bad}");

        ErrorTable.AssertSays("{name} does not take part: {reason}.", exitCode, error.ReplaceLineEndings(" ").TrimEnd());
    }

    private Task<(int ExitCode, string Output, string Error)> SimulateAsync(string line) =>
        ConsoleRun.InvokeAsync(["simulate", "--folder", Folder["run"], .. line.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
}
