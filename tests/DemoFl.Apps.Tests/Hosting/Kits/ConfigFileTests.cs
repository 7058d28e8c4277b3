using DemoFl.Cli.Configuration;
using DemoFl.Cli.Tests;

namespace DemoFl.Hosting.Tests.Kits;

public sealed class ConfigFileTests : ConfiguredTests
{
    [Theory]
    [InlineData("data: a.csv", "--data", "csv:@/a.csv")]
    [InlineData("data: csv:../a,b.csv,label=y,mapping=m.json", "--data", "csv:^/a,b.csv,label=y,mapping=@/m.json")]
    [InlineData("data: mnist:m,classes=5", "--data", "mnist:@/m,classes=5")]
    [InlineData("data: generated:train=5", "--data", "generated:train=5")]
    [InlineData("trainer: unix:t.sock", "--trainer", "unix:@/t.sock")]
    [InlineData("trainer: http://127.0.0.1:1", "--trainer", "http://127.0.0.1:1")]
    [InlineData("dataset: {a: a.csv, b: 'trainer:unix:b'}", "--dataset", "a=csv:@/a.csv b=trainer:unix:@/b")]
    [InlineData("dataset: [a=a.csv]", "--dataset", "a=csv:@/a.csv")]
    [InlineData("on-request: ./tell", "--on-request", "@/tell")]
    [InlineData("on-request: mail", "--on-request", "mail")]
    [InlineData("policy: p.yaml", "--policy", "@/p.yaml")]
    [InlineData("token: '@file'", "--token", "@file")]
    [InlineData("", "--keys", "@/keys")]
    public void Apply_Paths_AreRelativeToTheFile(string line, string option, string expected)
    {
        var parsed = Parse("node", "--config", Folder.Write("node.yaml", $"server: http://127.0.0.1:1\n{line}"));

        var tokens = parsed.GetResult(option)!.Tokens.Select(token => token.Value);
        expected = expected.Replace("@/", $"{Folder.Path}/").Replace("^", Path.GetDirectoryName(Folder.Path));
        Assert.Equal(expected.Replace('\\', '/'), string.Join(' ', tokens).Replace('\\', '/'));
    }

    [Fact]
    public void Apply_Flags_OverrideKeysAndSingleNamesOfMaps()
    {
        string file = Folder.Write(
            "s.yaml",
            "job: j.yaml\nport: 1\nhttp-port: 2\nresume: true\ninsecure: true\nset: {rounds: 3, epsilon: 1}"
        );

        var parsed = Parse("server", "--config", file, "--port", "9", "--insecure", "false", "--set", "rounds=4");

        Assert.Equal((9, 2), (parsed.GetValue<int>("--port"), parsed.GetValue<int?>("--http-port")));
        Assert.Equal((true, false), (parsed.GetValue<bool>("--resume"), parsed.GetValue<bool>("--insecure")));
        Assert.Equal(["rounds=4", "epsilon=1"], parsed.GetValue<string[]>("--set")!);
        Assert.Equal(Folder["j.yaml"], parsed.GetValue<FileInfo>("job")!.FullName);
        Assert.Equal(Folder["runs", "server"], parsed.GetValue<DirectoryInfo>("--folder")!.FullName);
        Assert.Equal("other.yaml", Parse("server", "other.yaml", "--config", file).GetValue<FileInfo>("job")!.Name);
    }

    [Fact]
    public void Resolve_DefaultFolderOfAnInstitution_IsBesideTheFile()
    {
        var parsed = Parse("institution", "--config", Folder.Write("i.yaml", "peers: p.yaml\nname: a"));

        Assert.Equal(Folder["runs"], parsed.CommandResult.Command.Options.OfType<ConfigOption>().Single().Resolve(parsed, "runs"));
    }

    [Theory]
    [InlineData("prot: 1\nlisen: x", ":3: unknown key 'lisen'; did you mean 'listen'?")]
    [InlineData("config: other.yaml", ":2: unknown key 'config'")]
    [InlineData("local-run: true", ":2: unknown key 'local-run'")]
    [InlineData("port: many", ":2: Cannot parse argument 'many'")]
    [InlineData("keep-checkpoints: some", ":2: --keep-checkpoints some is neither")]
    [InlineData("insecure: no", ":2: insecure needs true or false.")]
    [InlineData("port: [1, 2]", ":2: port needs one value.")]
    [InlineData("roster:", ":2: roster needs one value.")]
    [InlineData("set: {a: [1]}", ":2: set needs a map of names to single values.")]
    public async Task Invoke_WrongFile_NamesTheLine(string line, string expected)
    {
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync("server", "--config", Folder.Write("s.yaml", $"keep-jobs: 0\n{line}"));

        Assert.Equal(ExitCode.Usage, exitCode);
        Assert.Contains(Folder["s.yaml"] + expected, error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invoke_WrongFileOrProfile_SaysTheTablesWords()
    {
        await RefusesAsync("{file}:{line}: {key} needs {form}.", "node", "--config", Folder.Write("n.yaml", "stay: 1"));
        await RefusesAsync(
            "'{name}' cannot name a profile. Begin with a letter or digit, then also use . _ - or @.",
            "status",
            "--profile=../x"
        );
        await RefusesAsync(
            "There is no profile {name} ({file}). See `demofl profile list`, or give --profile none.",
            "profile",
            "use",
            "x"
        );
        Profiles.Write(Profiles.PathOf("x"), "token-file: t");
        await RefusesAsync("The profile {file} names no server. Add 'server: URL'.", "job", "list", "--profile", "x");
    }

    [Slow]
    [Theory]
    [InlineData("job list", null, "a.example a.token")]
    [InlineData("token list", "b", "b.example b.token")]
    [InlineData("status --profile a", "b", "a.example a.token")]
    [InlineData("status --token-file c.token", "b", "127.0.0.1 c.token")]
    [InlineData("status --token-file c.token --profile a", null, "a.example c.token")]
    [InlineData("status --profile none", "b", "127.0.0.1 ")]
    [InlineData("status --server https://c.example", "b", "c.example ")]
    [InlineData("status --server https://a.example --profile a", null, "a.example ")]
    [InlineData("stats tables --schema s.json", null, "a.example a.token")]
    [InlineData("stats tables --schema s.json --port 1", null, " ")]
    public async Task Apply_Profiles_NeverGiveATokenToAnExplicitServer(string line, string? variable, string expected)
    {
        await RunAsync("profile", "set", "a", "--server", "https://a.example", "--token-file", "a.token");
        await RunAsync("profile", "set", "b", "--server", "https://b.example", "--token-file", "b.token");
        CommandSetting.Set(ProfileOption.Variable, variable);

        var parsed = Parse(line.Split(' '));

        Assert.Equal(
            expected,
            $"{parsed.GetValue<Uri[]>("--server")?.FirstOrDefault()?.Host} {parsed.GetValue<FileInfo>("--token-file")?.Name}"
        );
    }

    [Fact]
    public async Task Use_AnotherProfile_ChangesTheDefaultOfEveryClient()
    {
        await RunAsync("profile", "set", "a", "--server", "https://a.example");
        await RunAsync("profile", "set", "b", "--server", "https://b.example,https://c.example", "--tls-ca", "ca.crt", "--token-file", "t");

        await RunAsync("profile", "use", "b");

        Assert.Equal(2, Parse("health").GetValue<Uri[]>("--server")!.Length);
        Assert.Equal([Path.GetFullPath("ca.crt")], Profiles.Read("b")["tls-ca"]);
        await RunAsync("profile", "use", "none");
        Assert.True(Assert.Single(Parse("health").GetValue<Uri[]>("--server")!).IsLoopback);
    }

    [Theory]
    [InlineData("https://a https://b", "https://c", "https://c")]
    [InlineData("https://a https://b", "https://b", null)]
    [InlineData("https://a https://b", "http://c", null)]
    [InlineData("https://a", "https://c", null)]
    public void NewCoordinator_NamedByAFollower_IsUsedOnlyOverTlsInACluster(string servers, string named, string? expected)
    {
        var status = new V1.FederationStatus { Servers = { new V1.ServerStanding { Self = true } }, CoordinatorUrl = named };

        Assert.Equal(expected, OperatorConnection.NewCoordinator([.. servers.Split(' ').Select(s => new Uri(s))], status)?.OriginalString);
    }

    [Theory]
    [InlineData("server")]
    [InlineData("node")]
    [InlineData("institution")]
    [InlineData("profile")]
    [InlineData("federation")]
    public async Task Schema_IsUpToDate(string kind) =>
        GeneratedPage.Verify($"{kind}.schema.json", (await ConsoleRun.InvokeAsync("config", "schema", kind)).Output);
}
