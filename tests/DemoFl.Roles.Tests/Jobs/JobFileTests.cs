using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Jobs.Tests;

public sealed class JobFileTests : FolderTests
{
    /// <summary>The minimal settings of a tree job.</summary>
    private static readonly string[] Trees = ["model=trees", "schema=schema.json"];

    /// <summary>Per key: a value at each end of its range, then values beyond it or of another kind.</summary>
    public static TheoryData<string, string[], string[]> Ranges =>
        new()
        {
            { "model", ["softmax"], [""] },
            { "start", ["random", "w.safetensors"], [""] },
            { "data", ["generated:train=5"], ["", new string('x', 1025)] },
            { "schema", ["none"], [""] },
            { "sites", ["none", "alice,bob,carol"], ["", "alice,Bob,carol", "alice,bob,bob", "alice,,bob"] },
            { "dataset", ["none", "trial-2"], ["", "Trial", "../trial"] },
            { "purpose", ["none", "Risk of stroke"], ["", new string('x', 301)] },
            { "readers", ["auto", "all", "author", "Ada,bob@example.org"], ["", "ada,,bob", "all,ada"] },
            { "gather-deadline", ["0s", "8760h"], ["", "8761h"] },
            { "loss", ["usual"], ["", "Huber", "mse"] },
            { "class-weights", ["equal"], ["", "1", "1/", "-1/2", "1/1000001"] },
            { "partition", ["shards:2"], [""] },
            { "evaluate", ["true", "false", "True"], ["", "yes", "1"] },
            { "standardize", ["true", "false", "FALSE"], ["", "yes", "1"] },
            { "parties", ["10", "25000"], ["0", "10000001", "ten", "1.5", "", "99999999999999999999"] },
            { "processes", ["10", "1000"], ["0", "1001", "-1"] },
            { "rounds", ["1", "1000000"], ["0", "1000001", "1e3"] },
            { "fraction", ["0.3", "1"], ["0", "1.01", "NaN", "-0.5"] },
            { "leaders", ["1", "10"], ["0", "16", "three"] },
            { "mode", ["demofl", "sofl"], ["SOFL", "raft", ""] },
            { "election", ["first", "appointed"], ["First", "raft"] },
            { "intersect", ["coordinator", "leaders"], ["both", "Leaders"] },
            { "candidates", ["none", "a,b,c", $"a,b,{new string('0', 64)}"], ["", "a,B,c", "a,b,b", "a,,b"] },
            { "tenure", ["0", "1", "1000000"], ["-1", "1000001", "never"] },
            { "on-leader-lost", ["reseal", "abort"], ["ignore", "Reseal"] },
            { "code", ["none"], [""] },
            { "runtime", ["default"], ["", "GPU"] },
            { "project", ["none"], [""] },
            { "wait-for-owners", ["true", "false"], ["yes"] },
            { "settle-after", ["none"], ["", "999ms", "721h"] },
            { "on-party-lost", ["auto", "groups", "wait", "continue"], ["", "abort"] },
            { "two-sites", ["true", "false"], ["", "2"] },
            { "hybrid-keys", ["true", "false"], ["", "yes", "1"] },
            { "heartbeat", ["50ms", "1m", "0.5s"], ["49ms", "61s", "500"] },
            { "missed-beats", ["1", "100"], ["0", "101"] },
            { "layout", ["masked", "rotating", "plain"], ["open", "Masked"] },
            { "ring", ["16", "32", "64"], ["8", "31", "032"] },
            { "compress", ["none", "16", "8"], ["32", "0", "None"] },
            { "k-min", ["1", "10"], ["0", "65537"] },
            { "clip", ["0.0009765625", "1024"], ["0", "1025", "NaN", "Infinity"] },
            { "clip-min", ["0.0009765625", "0.5"], ["0.0009", "1025"] },
            { "clip-max", ["0.5", "1024"], ["0.0009", "1025"] },
            { "max-samples", ["1", "2147483647"], ["0", "2147483648"] },
            { "epochs", ["1", "1000"], ["0", "1001"] },
            { "batch", ["1", "65536"], ["0", "65537"] },
            { "lr", ["0.000001", "100", "1e-3"], ["0", "-0.1", "100.5", "0,05"] },
            { "momentum", ["0", "0.999"], ["1", "-1"] },
            { "weight-decay", ["0", "1"], ["1.5", "-1"] },
            { "proximal", ["0", "100", "0.01"], ["-0.1", "100.5", "mu"] },
            {
                "server-optimizer",
                ["none", "momentum", "momentum:0", "adam", "adam:0,0,1", "yogi:0.9,0.99,1e-3"],
                [
                    "",
                    "sgd",
                    "none:1",
                    "momentum:1",
                    "momentum:",
                    "momentum:0.9,0.9",
                    "adam:0.9",
                    "adam:1,0.9,0.1",
                    "yogi:0.9,0.99,0",
                    "yogi:0.9,NaN,0.1",
                    "Adam",
                ]
            },
            { "strategy", ["none", "unix:s.sock", "http://localhost:7071"], ["", "s.sock", "http://fl.example:7071"] },
            { "server-lr", ["0"], ["-1", "101", "fast"] },
            { "stop-accuracy", ["0", "1", "0.95"], ["-0.1", "1.01", "95%"] },
            { "stop-loss", ["0", "0.1", "1000000"], ["-1", "1000001", "low"] },
            { "seed", ["0", "9223372036854775807"], ["-1", "9223372036854775808"] },
            { "max-depth", ["1", "12"], ["0", "13"] },
            { "lambda", ["0", "1000000"], ["-1", "x"] },
            { "alpha", ["0", "0.5"], ["-0.1"] },
            { "gamma", ["0", "3"], ["-1"] },
            { "min-child-weight", ["0", "10"], ["-1"] },
            { "min-rows", ["1", "1000000"], ["0", "1.5"] },
            { "subsample", ["0.01", "1"], ["0", "1.1"] },
            { "colsample", ["0.01", "1"], ["0", "1.1"] },
            { "max-bin", ["3", "256"], ["2", "257"] },
            { "held-out", ["0", "0.9"], ["-0.1", "1"] },
            { "early-stopping", ["0", "10000"], ["-1", "10001"] },
            { "row-weights", ["w"], [""] },
            { "model-for", ["all", "parties"], ["server"] },
            { "party-deadline", ["1s", "24h"], ["999ms", "25h", "never"] },
            { "epsilon", ["0", "0.5", "1000"], ["-1", "1001", "low"] },
            { "delta", ["1e-15", "0.01"], ["0", "0.1"] },
            { "unit", ["record", "owner"], ["row", ""] },
            { "sample-rate", ["0.0001", "1"], ["0", "1.1"] },
            { "gradient-clip", ["0.000001", "1000000"], ["0", "-1"] },
            { "epsilon-round", ["0", "0.3", "1000"], ["-0.1", "1001"] },
            { "example-clip", ["0.5", "1000000"], ["0", "-1"] },
            {
                "rule",
                [
                    "nearest",
                    "nearest:7",
                    "mean",
                    "median",
                    "geometric-median",
                    "trimmed-mean:4",
                    "krum:3",
                    "multi-krum:1",
                    "centred-clipping",
                    "fltrust",
                ],
                ["krum", "mean:2", "nearest:0", "best", "krum:-1", "group-median", "group-median:2", "group-median:+3", "fltrust:1"]
            },
            { "writers", ["turns", "work", "work:5"], ["work:0", "turns:2", "all"] },
            { "pseudonyms", ["true", "false", "True"], ["1", "yes", ""] },
            { "garbage", ["0", "10"], ["-1", "0.5"] },
            { "liars", ["0", "3"], ["-1", "some"] },
            { "epsilon-schedule", ["uniform"], ["linear", ""] },
            { "mini-batch", ["0", "64"], ["-1", "0.5"] },
            { "computing-nodes", ["0", "9", "north, south"], ["-1", "", "../a"] },
            { "block-reward", ["0", "2.5"], ["-1", "much"] },
            { "min-gradients", ["0", "10"], ["-1", "1001"] },
            { "lr-schedule", ["auto", "sqrt", "constant"], ["cosine", ""] },
            { "l2-penalty", ["0", "2.5"], ["-1", "much"] },
            { "task", ["training"], ["", "forest"] },
            { "level", ["auto"], ["", "open"] },
            { "solver", ["sgd"], ["newton", ""] },
            { "averaging", ["exact", "clipped"], ["plain"] },
            { "metrics", ["none", "dice, f1"], ["", "loss", "a,a"] },
            { "evaluate-every", ["0", "1000000"], ["-1", "1000001"] },
            { "best-by", ["accuracy", "loss"], ["", "min:accuracy"] },
            { "patience", ["0", "1000000"], ["-1", "1000001"] },
            { "config", ["none", "{a: 1}"], ["", "{a", "[1]", $"{{a: {new string('x', 1024)}}}"] },
            { "election-window", ["0s", "5s", "250ms"], ["6s", "500", "-1s", "1 s"] },
            { "key-deadline", ["1s", "1h"], ["999ms", "61m"] },
            { "upload-deadline", ["1s", "24h", "1.5m"], ["999ms", "25h", "ms", ""] },
            { "deadline-cap", ["0s", "24h"], ["25h", "-1s"] },
            { "close-deadline", ["1s", "1h"], ["999ms", "2h", "1d", "-Infinitys", "Infinityh", "NaNms"] },
        };

    [LinuxFact]
    public void Read_FromAPipeASecondTime_GivesTheSameJob()
    {
        using var writer = new System.IO.Pipes.AnonymousPipeServerStream(System.IO.Pipes.PipeDirection.Out);
        using var reader = writer.ClientSafePipeHandle;
        string path = $"/dev/fd/{writer.GetClientHandleAsString()}";
        writer.Write("rounds: 17\n"u8);
        writer.Dispose();

        Assert.Equal("17", JobFile.Peek(path, [])["rounds"]);
        Assert.Equal("17", JobFile.Peek(path, [])["rounds"]);
    }

    [Fact]
    public void Read_NothingGiven_IsTheDocumentedDefault()
    {
        var job = JobFile.Read(null, []);
        Assert.Equal(
            (3, 3, Layout.Masked, 32, 1_000u, 0.5, 1.0),
            (job.Leaders, job.KMin, job.Layout, job.Ring, job.MaxSamples, job.Clip, job.Fraction)
        );
        Assert.Equal((1, 32, 0.05), (job.Epochs, job.Batch, job.LearningRate));
        Assert.Equal((ElectionMode.First, TimeSpan.FromMilliseconds(500)), (job.Election, job.ElectionWindow));
        Assert.Equal((TimeSpan.FromSeconds(120), TimeSpan.FromSeconds(30)), (job.UploadDeadline, job.CloseDeadline));
        Assert.Equal((1.0 / 1024, 1024.0), (job.ClipMin, job.ClipMax));
    }

    [Fact]
    public void Ranges_OfThisTest_CoverEveryKeyButThoseOfQueries() =>
        Assert.Equal(
            JobSettings
                .All.Except([.. CohortKeys.Settings, .. TaskRegistry.Queries.SelectMany(t => t.Settings)])
                .Select(s => s.Key)
                .Order(StringComparer.Ordinal),
            Ranges.Select(r => r.Data.Item1).Order(StringComparer.Ordinal)
        );

    [Theory]
    [InlineData("ring=64", 64, false)]
    [InlineData("compress=16", 16, true)]
    [InlineData("compress=8", 8, true)]
    public void Make_RingOrCompress_SetsTheBitsOfAValue(string setting, int bits, bool isRotated)
    {
        var encoding = JobFactory.Make(JobFile.Read(null, [setting])).Rules.Encoding;
        Assert.Equal((bits, isRotated), (encoding.RingBits, encoding.IsRotated));
    }

    [Theory]
    [MemberData(nameof(Ranges))]
    public void Read_EachKey_TakesItsRangeAndNothingBeyond(string key, string[] good, string[] bad)
    {
        string[] goesWith =
            key == "model-for" ? [.. Trees, "layout=coopetitive"]
            : TreeKeys.Group.Settings.Any(s => s.Key == key) ? Trees
            : LedgerLayout.Group.Settings.Any(s => s.Key == key) ? ["layout=ledger"]
            : key == "sample-rate" ? ["epsilon=1", "model=external", "start=m.safetensors", "evaluate=false"]
            : PrivateJob.Group.Settings.Any(s => s.Key == key) ? ["epsilon=1"]
            : key == "rule" ? ["layout=plain"]
            : [];
        foreach (string value in good)
        {
            Assert.Contains(key, JobFile.Read(null, [.. goesWith, $"{key}={value}"]).Texts.Keys);
        }

        foreach (string value in bad)
        {
            string message = Refusal($"{key}={value}");
            string start = value.Length > 120 ? $"...: {key} " : $"--set {key}={value}: {key} is '{value}'; allowed: ";
            Assert.Contains(start, message, StringComparison.Ordinal);
            Assert.InRange(message.Length, 1, 1_000);
            Assert.DoesNotContain('\n', message);
        }
    }

    [Fact]
    public void Read_Trees_HasDefaultsOfItsOwn()
    {
        var trees = JobFile.Read(null, [.. Trees, "max-depth=4"]);
        Assert.Equal((100, 0.1, 4), (trees.Rounds, trees.LearningRate, trees.Trees.Depth));
        Assert.Equal(7, JobFile.Read(null, [.. Trees, "rounds=7"]).Rounds);
        var noisy = JobFile.Read(null, [.. Trees, "epsilon=1"]);
        Assert.Equal((100, 0.5, 3), (noisy.Rounds, noisy.LearningRate, noisy.Trees.Depth));
        Assert.Equal(10, JobFile.Read(null, []).Rounds);
    }

    [Fact]
    public void Read_Epsilon_HasDefaultsOfItsOwnAndTheNoiseForTheWholeJob()
    {
        var job = JobFile.Read(null, ["epsilon=1"]);
        Assert.Equal(("softmax", 20, 1e-5, PrivacyUnit.Record), (job.Model, job.Rounds, job.Delta, job.Unit));
        Assert.Equal("mlp:128", JobFile.Read(null, ["epsilon=0"]).Model);
        foreach (string rounds in new[] { "rounds=1", "rounds=100" })
        {
            var terms = JobFactory.Make(JobFile.Read(null, ["epsilon=1", rounds])).Rules.Noise!;
            var spent = PrivacySpending.Gaussian((double)terms.Deviation / ClippedSum.MostChange, terms.Rounds);
            Assert.Equal(1, PrivacyLoss.Of(spent).EpsilonAt(1e-5), 4);
        }
    }

    /// <summary>Noise is calibrated to the round count, so resuming with more rounds would exceed the privacy budget.</summary>
    [Fact]
    public void Make_EpsilonForOtherRounds_IsAnotherJobThatCannotBeResumed() =>
        Assert.NotEqual(
            JobFactory.Make(JobFile.Read(null, ["epsilon=1"])).Text,
            JobFactory.Make(JobFile.Read(null, ["epsilon=1", "rounds=50"])).Text
        );

    [Fact]
    public void Read_Ledger_HasDefaultsOfItsOwnAndNoPartInWhatServersDo()
    {
        var ledger = JobFile.Read(null, ["layout=ledger", "parties=2"]);
        Assert.Equal((true, "softmax", 200, 0.02), (ledger.IsLedger, ledger.Model, ledger.Rounds, ledger.LearningRate));
        Assert.Contains("k-min is set, but does not apply to a ledger", Refusal("layout=ledger", "k-min=2"), StringComparison.Ordinal);
        Assert.Contains(
            "layout is ledger, which has no server",
            Assert.Throws<SettingsException>(() => JobFactory.Make(ledger)).Message,
            StringComparison.Ordinal
        );
    }

    /// <summary>No setting is silently ignored.</summary>
    [Theory]
    [InlineData("epochs=2", "epochs is set, but does not apply to trees")]
    [InlineData("fraction=0.5", "fraction is set, but does not apply to trees")]
    [InlineData("model=softmax", null)]
    [InlineData("schema=none", "model is trees, and there is no schema")]
    public void Read_Trees_GoesWithItsOwnKeysAlone(string set, string? objection)
    {
        if (objection is null)
        {
            Assert.Contains("max-depth is set, which only trees have", Refusal([.. Trees, set, "max-depth=3"]), StringComparison.Ordinal);
            return;
        }

        Assert.Contains(objection, Refusal([.. Trees, set]), StringComparison.Ordinal);
    }

    /// <summary>An aggregation rule whose preconditions fail is refused with the cause.</summary>
    [Theory]
    [InlineData("reveals only their sum", "rule=median")]
    [InlineData("reveals only their sum", "rule=fltrust", "layout=rotating")]
    [InlineData("reveals individual updates", "rule=group-median:3", "layout=plain")]
    [InlineData("reveals individual updates", "rule=group-median:3", "layout=ledger")]
    [InlineData("take 12 parties; there are 10", "rule=group-median:4")]
    [InlineData("all parties of a group take part", "rule=group-median:3", "fraction=0.9", "k-min=2")]
    [InlineData("since a Byzantine party could move it", "rule=group-median:3", "clip-max=2")]
    [InlineData("a Byzantine party could poison", "rule=group-median:3", "standardize=true")]
    [InlineData("a Byzantine party could poison", "rule=median", "layout=plain", "schema=schema.json")]
    [InlineData("one party's reported metrics could end the run", "rule=median", "layout=plain", "evaluate=false", "stop-loss=1")]
    [InlineData("rule is set, but does not apply to trees", "rule=group-median:3", "model=trees", "schema=schema.json")]
    public void Read_RuleThatWouldNotHold_SaysWhy(string objection, params string[] settings) =>
        Assert.Contains(objection, Refusal(settings), StringComparison.Ordinal);

    [Fact]
    public void Read_GroupMedian_GoesWithSecureAggregation()
    {
        var job = JobFactory.Make(JobFile.Read(null, ["rule=group-median:3", "party-deadline=1m", "clip=2"]));
        Assert.Equal(
            (3, 1 + (3 * 10), 2.0, 2.0),
            (job.Rules.Groups, job.Rules.AllRounds, job.Rules.Encoding.MinClip, job.Rules.Encoding.MaxClip)
        );
        Assert.IsType<Learning.GroupedTraining>(job.About);
    }

    [Fact]
    public void Read_Sofl_IsThePaperInOneWord()
    {
        var demofl = JobFile.Read(null, []);
        var sofl = JobFile.Read(Folder.Write("job.yaml", "mode: sofl\n"), []);
        Assert.Equal((ElectionMode.First, false, 10), (demofl.Election, demofl.LeadersIntersect, demofl.Tenure));
        Assert.Equal((ElectionMode.Appointed, true, 3), (sofl.Election, sofl.LeadersIntersect, sofl.Tenure));
        Assert.Equal(["election", "intersect", "mode", "tenure"], sofl.Texts.Where(t => demofl.Texts[t.Key] != t.Value).Select(t => t.Key));
    }

    [Theory]
    [InlineData("election=first", ElectionMode.First, true, 3)]
    [InlineData("intersect=coordinator", ElectionMode.Appointed, false, 3)]
    [InlineData("tenure=10", ElectionMode.Appointed, true, 10)]
    internal void Read_SoflAndAKeyOfItsOwn_TheKeyGoesAboveWhereverItStands(
        string setting,
        ElectionMode election,
        bool leadersIntersect,
        int tenure
    )
    {
        string written = setting.Replace("=", ": ", StringComparison.Ordinal);
        foreach (
            var job in new[]
            {
                JobFile.Read(null, [setting, "mode=sofl"]),
                JobFile.Read(null, ["mode=sofl", setting]),
                JobFile.Read(Folder.Write("job.yaml", $"{written}\n"), ["mode=sofl"]),
            }
        )
        {
            Assert.Equal((election, leadersIntersect, tenure), (job.Election, job.LeadersIntersect, job.Tenure));
        }
    }

    [Fact]
    public void Read_WatchOverLeaders_HasTheDocumentedDefaults()
    {
        var job = JobFile.Read(null, []);
        Assert.Equal((LossPolicy.Reseal, 3, TimeSpan.FromMilliseconds(500)), (job.OnLeaderLost, job.MissedBeats, job.Heartbeat));
    }

    [Theory]
    [InlineData("1250ms", 1_250)]
    [InlineData("90s", 90_000)]
    [InlineData("1.5m", 90_000)]
    [InlineData("2h", 7_200_000)]
    public void Read_Duration_HasAUnit(string text, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), JobFile.Read(null, [$"upload-deadline={text}"]).UploadDeadline);

    [Fact]
    public void Read_DurationBeyondAllTime_IsRefused() =>
        Assert.Contains("1s to 24h", Refusal($"upload-deadline={new string('9', 60)}h"), StringComparison.Ordinal);

    [Fact]
    public void Read_File_SetsValuesAndTheCommandLineWins()
    {
        string path = Folder.Write("job.yaml", "# a comment\nmodel: softmax\nrounds: 7\nlr: 0.1\n");
        var job = JobFile.Read(path, ["rounds=8", "rounds=9"]);
        Assert.Equal(("softmax", 9, 0.1), (job.Model, job.Rounds, job.LearningRate));
        Assert.Equal("9", job.Texts["rounds"]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("# nothing but a comment\n")]
    [InlineData("{}")]
    public void Read_EmptyFile_IsRefusedAndNoOrderToRunTheDefaults(string content)
    {
        string path = Folder.Write("job.yaml", content);
        string message = Refusal(path, "rounds=3");
        Assert.StartsWith($"{path} is empty: it sets no key.", message, StringComparison.Ordinal);
        Assert.Contains("name no job file to run the defaults", message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_CopiedFromAWebPage_IsWhatItSays()
    {
        var job = JobFile.Read(
            Folder.Write("job.yaml", "rounds:\u00A07\n\u00A0\nevaluate: \u00A0False\ndata:\u00A0csv:my\u00A0table.csv\n"),
            []
        );
        Assert.Equal((7, false, "csv:my\u00A0table.csv", "false"), (job.Rounds, job.Evaluate, job.Data, job.Texts["evaluate"]));
    }

    [Fact]
    public void Read_SeveralErrors_AllComeWithTheirLocations()
    {
        string path = Folder.Write("job.yaml", "model: softmax\nround: 3\nleaders: [1, 2]\nlr: fast\n");
        string[] lines = Refusal(path, "k-min", "epochz=2", "seed=x").Split('\n');
        Assert.Equal(
            [
                $"{path}:2: unknown key 'round'; did you mean 'rounds'?",
                $"{path}:3: leaders takes one value, not a list or a map.",
                $"{path}:4: lr is 'fast'; allowed: 1E-06 to 100.",
                "--set k-min: write key=value.",
                "--set epochz=2: unknown key 'epochz'; did you mean 'epochs'?",
                "--set seed=x: seed is 'x'; allowed: 0 to 9223372036854775807.",
            ],
            lines
        );
    }

    [Fact]
    public void Read_SeveralErrors_HaveFileAndLineForPrograms()
    {
        string path = Folder.Write("job.yaml", "model: softmax\nlr: fast\nk-min: 11\n");
        var errors = Assert.Throws<SettingsException>(() => JobFile.Read(path, ["seed=x"])).Errors;
        Assert.Equal([new SettingPlace(path, 2), new SettingPlace("--set seed=x"), null], errors.Select(e => e.Place));
        Assert.Equal("lr is 'fast'; allowed: 1E-06 to 100.", errors[0].Complaint);
    }

    [Fact]
    public void Parse_Text_IsReadLikeAFile()
    {
        Assert.Equal(
            JobFile.Read(Folder.Write("job.yaml", "mode: sofl\nrounds: 7\n"), ["lr=0.1"]).Texts,
            JobFile.Parse("mode: sofl\nrounds: 7\n", ["lr=0.1"]).Texts
        );
        Assert.Equal(
            "job:2: unknown key 'round'; did you mean 'rounds'?",
            Assert.Throws<SettingsException>(() => JobFile.Parse("# mine\nround: 7\n", [])).Message
        );
    }

    [Theory]
    [InlineData("k_min=4", "'k-min'")]
    [InlineData("KMin=4", "'k-min'")]
    [InlineData("batches=4", "'batch'")]
    [InlineData("weight=0", "'weight-decay'")]
    public void Read_KeyThatIsNearlyRight_NamesTheRightOne(string entry, string suggestion) =>
        Assert.EndsWith($"did you mean {suggestion}?", Refusal(entry), StringComparison.Ordinal);

    [Fact]
    public void Read_KeyLikeNoOther_NamesThemAll()
    {
        string message = Refusal("frobnicate=1");
        Assert.All(JobSettings.All, setting => Assert.Contains(setting.Key, message, StringComparison.Ordinal));
        Assert.Contains("known: ", Refusal("=1"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("model: [", ":2:", "not YAML")]
    [InlineData("rounds: 1\nrounds: 2\n", ":2:", "'rounds' is given twice")]
    [InlineData("- model\n- data\n", "", "'key: value' lines")]
    [InlineData("just words", "", "'key: value' lines")]
    [InlineData("rounds: 1\n---\nrounds: 2\n", ":3:", "second document")]
    public void Read_NotAJobFile_SaysWhere(string content, string place, string words)
    {
        string path = Folder.Write("job.yaml", content);
        string message = Refusal(path);
        Assert.StartsWith(path + place, message, StringComparison.Ordinal);
        Assert.Contains(words, message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_MissingOrHugeFile_IsRefusedBeforeItIsRead()
    {
        Assert.Contains("no job file", Refusal(Folder["none.yaml"]), StringComparison.Ordinal);
        Assert.Contains(
            "Is it a job file?",
            Refusal(Folder.Write("model.yaml", new string('#', 1024 * 1024 + 1))),
            StringComparison.Ordinal
        );
    }

    private static string Refusal(params string[] arguments)
    {
        bool isFile = arguments[0].StartsWith(Path.GetTempPath(), StringComparison.Ordinal);
        var refusal = Assert.Throws<SettingsException>(() =>
            JobFile.Read(isFile ? arguments[0] : null, isFile ? arguments[1..] : arguments)
        );
        Assert.Equal(refusal.Message.Split('\n'), refusal.Errors.Select(e => e.ToString()));
        return refusal.Message;
    }
}
