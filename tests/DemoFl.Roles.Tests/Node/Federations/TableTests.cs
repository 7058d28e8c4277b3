using System.Globalization;
using System.Text;
using DemoFl.Tables;

namespace DemoFl.Node.Tests.Federations;

/// <summary>Four hospitals with a shared schema and differently formatted files.</summary>
[Slow]
public sealed class TableTests : IDisposable
{
    private static readonly TableTask Task = new(
        TableSchema.Parse(
            """
        {
          "fields": [
            {"name": "patient", "type": "string"},
            {"name": "age", "type": "number", "constraints": {"minimum": 0, "maximum": 120}},
            {"name": "dose", "type": "number"},
            {"name": "pain", "type": "string", "categories": ["none", "some", "much"]},
            {"name": "seen", "type": "date"},
            {"name": "sick", "type": "boolean"}
          ],
          "primaryKey": "patient", "target": "sick"
        }
        """u8
        )
    );

    private static readonly Row[][] Owners = [.. new[] { 30, 50, 41, 25 }.Select((rows, owner) => RowsOf(rows, owner))];

    private readonly TemporaryFolder _folder = new();
    private readonly SemaphoreSlim _turns = new(2);

    public void Dispose()
    {
        _turns.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Run_FilesKeptInOtherWays_GivesTheModelOfCleanOnes()
    {
        float[] clean = await TrainAsync(Layout.Plain, Owners.Select((rows, i) => Clean($"clean-{i}.csv", rows)));
        float[] kept = await TrainAsync(
            Layout.Plain,
            [Clean("a.csv", Owners[0]), German("b.csv", Owners[1]), American("c.csv", Owners[2]), Clean("d.csv", Owners[3])]
        );
        Assert.Equal(clean, kept);
    }

    [Fact]
    public async Task Run_AnyRows_PreparesThemByTheConstantsOfAll()
    {
        float[] model = await TrainAsync(Layout.Masked, Owners.Select((rows, i) => Clean($"{i}.csv", rows)));
        int width = Task.Inputs.All.Length,
            age = IndexOf("age");
        double[] ages = [.. Owners.SelectMany(o => o).Where(r => r.Age is not null).Select(r => (double)r.Age!)];
        double mean = ages.Average(),
            deviation = Math.Sqrt(ages.Average(a => (a - mean) * (a - mean)));
        Assert.Equal(
            [(float)mean, (float)(1 / deviation), (float)mean],
            new[] { model[age], model[width + age], model[(2 * width) + age] }
        );
    }

    [Fact]
    public async Task Run_AfterOnePatientWithdrew_TrainsWithNoisyScales()
    {
        foreach (int withdrawn in (int[])[0, 1])
        {
            await using var federation = await Federation.StartAsync(JobOf(Layout.Masked));
            federation.JoinAll(
                Owners.Select(
                    (rows, i) =>
                    {
                        var trainer = TrainerOf($"n-{i}", Clean($"{i}.csv", rows[(i == 0 ? withdrawn : 0)..]));
                        trainer.Log = new(() => _folder[$"{i}.book"], MinRows: 10);
                        return trainer;
                    }
                )
            );
            await federation.CompleteAsync();
            var limits = federation.Events.All.OfType<CoordinatorEvent.PreparationLimited>().ToArray();
            Assert.Equal(withdrawn, limits.Count(limit => limit.Diagnostic.Code == "scales-noisy"));
            Assert.Equal(withdrawn == 0, limits.Length == 0);
        }
    }

    /// <summary>Medians and modes come from noisy counts: medians to within a grid cell, modes if one category clearly leads.</summary>
    [Fact]
    public async Task Run_OtherThingsForMissingValues_AreFoundByOneMoreRound()
    {
        var task = new TableTask(
            TableSchema.Parse(
                Encoding.UTF8.GetBytes(
                    Task.Schema.ToJson()
                        .Replace("\"name\": \"age\",", "\"name\": \"age\", \"fill\": \"median\",", StringComparison.Ordinal)
                        .Replace("\"name\": \"pain\",", "\"name\": \"pain\", \"fill\": \"most-frequent\",", StringComparison.Ordinal)
                )
            )
        );

        // Each bin's count has noise, which in a small table can carry the median across the gap between the ages.
        var tables = Enumerable.Range(0, Owners.Length).Select(owner => RowsOf(150, owner));
        Row[][] owners =
        [
            .. tables.Select(rows =>
                rows.Select((r, i) => r with { Age = i % 3 == 0 ? 79 : 30 + (i % 5), Pain = i % 4 == 0 ? "" : "some" }).ToArray()
            ),
        ];
        await using var federation = await Federation.StartAsync(JobOf(Layout.Masked, task));
        federation.JoinAll(owners.Select((rows, i) => TrainerOf($"n-{i}", Clean($"{i}.csv", rows))));
        await federation.CompleteAsync();
        float[] model = federation.CommittedModel();
        int fills = 2 * task.Inputs.All.Length;
        Assert.InRange(model[fills + IndexOf("age")], 31, 36);
        Assert.Equal([0f, 1, 0], new[] { "pain=none", "pain=some", "pain=much" }.Select(n => model[fills + IndexOf(n)]));
        Assert.Equal(2, task.PreparationRounds);
    }

    [Fact]
    public async Task Run_AfterTraining_EvaluatesOnHeldOutRows()
    {
        await using var federation = await Federation.StartAsync(JobOf(Layout.Masked));
        federation.JoinAll(Owners.Select((rows, i) => TrainerOf($"n-{i}", Clean($"{i}.csv", rows), heldOut: 0.4)));
        await federation.CompleteAsync();
        var report = await federation.Reports.WhenAsync<Relay.RoundReport>(r => r.Subject == TableRun.Evaluation);
        Assert.Equal(new Round(5), report.Round);
        Assert.Contains("on 58 held-out rows", report.Plot!.Title, StringComparison.Ordinal);
        Assert.InRange(report.Plot.Bars.Single(b => b.Label == "accuracy").Value, 0.7, 1);
        Assert.Contains("yes predicted as no (noisy)", report.Plot.Bars.Select(b => b.Label));
    }

    /// <summary>A node must read its dataset before it counts as joined. Otherwise it would delay the run or miss preprocessing.</summary>
    [Fact]
    public async Task Join_AfterARunAboutOtherColumns_ReadsBeforeItCounts()
    {
        var other = new TableTask(
            TableSchema.Parse(
                Encoding.UTF8.GetBytes(Task.Schema.ToJson().Replace("\"maximum\": 120", "\"maximum\": 121", StringComparison.Ordinal))
            )
        );
        Assert.NotEqual(Task.Hash, other.Hash);
        TableTrainer[] trainers = [.. Owners.Select((rows, i) => TrainerOf($"n-{i}", Clean($"{i}.csv", rows)))];
        foreach (var task in new[] { Task, other })
        {
            await using var federation = await Federation.StartAsync(JobOf(Layout.Masked, task));
            federation.JoinAll(trainers);
            await federation.CompleteAsync();
            Assert.Equal(
                Owners.Length,
                federation.Log.All.Count(l =>
                    l.Text.StartsWith("Node n-", StringComparison.Ordinal) && l.Text.TrimEnd().EndsWith(" joined", StringComparison.Ordinal)
                )
            );
        }
    }

    [Fact]
    public async Task Join_FileThatDoesNotFit_IsRefusedWithEverythingThatDoesNot()
    {
        string file = _folder.Write("odd.csv", "patient,age,pain,seen,sick\np1,630,none,2026-01-02,no\np2,41,severe,2026-01-02,no\n");
        await using var federation = await Federation.StartAsync(JobOf(Layout.Masked));
        var refused = await Assert.ThrowsAsync<NodeRefusedException>(() =>
            federation.Join("odd", TrainerOf("odd", $"csv:{file}")).Completion.WaitAsync(RunningServer.Patience)
        );
        Assert.Contains("there is no column 'dose'", refused.Message, StringComparison.Ordinal);
        Assert.Contains("'age' has '630' in line 2, above its maximum of 120", refused.Message, StringComparison.Ordinal);
        Assert.Contains(
            "'pain' has 'severe' in line 3, but its categories are none, some, much",
            refused.Message,
            StringComparison.Ordinal
        );
    }

    private async Task<float[]> TrainAsync(Layout layout, IEnumerable<string> files)
    {
        await using var federation = await Federation.StartAsync(JobOf(layout));
        federation.JoinAll(files.Select((file, i) => TrainerOf($"n-{i}", file)));
        await federation.CompleteAsync();
        return federation.CommittedModel();
    }

    private static int IndexOf(string input) => Task.Inputs.All.Index().Single(i => i.Item.Name == input).Index;

    private static Relay.Job JobOf(Layout layout, TableTask? other = null)
    {
        var task = other ?? Task;
        var model = task.Build(Models.Prepared("linear"));
        var rules = Rules.Of(Owners.Length, rounds: 3, layout);
        var training = rules.Training with { Model = model.Name, Dimension = model.Layout.Length, Table = task.Hash };
        return Relay.Job.Of(
            $"tables layout={layout}",
            model,
            1,
            rules with
            {
                Training = training,
                PreparationRounds = task.PreparationRounds,
            }
        ) with
        {
            Table = task,
        };
    }

    private TableTrainer TrainerOf(string name, string data, double heldOut = 0) =>
        new(
            name,
            job => Datasets.Load(string.Create(CultureInfo.InvariantCulture, $"{data},test={heldOut}"), job.Table!, DatasetLimits.None),
            _turns
        );

    private string Clean(string name, Row[] rows) =>
        File(
            name,
            "patient,age,dose,pain,seen,sick",
            rows.Select(r =>
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{r.Patient},{r.Age},{r.Dose},{r.Pain},{r.Seen:yyyy-MM-dd},{(r.IsSick ? "yes" : "no")}"
                )
            )
        );

    private string German(string name, Row[] rows) =>
        File(
            name,
            "Sick;Seen;note;Pain;Dose;Age;Patient",
            rows.Select(r =>
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{(r.IsSick ? "TRUE" : "FALSE")};{r.Seen:dd.MM.yyyy};x;{r.Pain.ToUpperInvariant()};{$"{r.Dose}".Replace('.', ',')};{(r.Age is { } age ? $"{age}" : "NA")};{r.Patient}"
                )
            )
        );

    private string American(string name, Row[] rows)
    {
        string mapping = _folder.Write(
            $"{name}.json",
            """{"fields": {"age": {"column": "years", "missing": ["-9"]}, "dose": {"column": "halves", "factor": 0.5}, "pain": {"codes": {"1": "none", "2": "some", "3": "much"}}}}"""
        );
        string file = File(
            name,
            "patient\tyears\thalves\tpain\tseen\tsick",
            rows.Select(r =>
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{r.Patient}\t{r.Age ?? -9}\t{2 * r.Dose}\t{r.Pain switch { "none" => 1, "some" => 2, _ => 3 }}\t{r.Seen:M/d/yyyy}\t{(r.IsSick ? 1 : 0)}"
                )
            )
        );
        return $"{file},mapping={mapping}";
    }

    private string File(string name, string heading, IEnumerable<string> rows) =>
        $"csv:{_folder.Write(name, Encoding.UTF8.GetBytes($"{heading}\n{string.Join('\n', rows)}\n"))}";

    /// <summary>The second owner has sick patients only.</summary>
    private static Row[] RowsOf(int count, int owner)
    {
        var random = new Random(owner + 1);
        return
        [
            .. Enumerable
                .Range(0, count)
                .Select(i =>
                {
                    double dose = Math.Round(((random.NextDouble() * 18) - 9) * 4) / 4;
                    return new Row(
                        $"p{owner}-{i}",
                        i % 7 == 3 ? null : random.Next(20, 80),
                        dose,
                        new[] { "none", "some", "much" }[i % 3],
                        new DateTime(2026, 1, 1).AddDays(i * 3),
                        owner == 1 || dose > 0
                    );
                }),
        ];
    }

    private sealed record Row(string Patient, int? Age, double Dose, string Pain, DateTime Seen, bool IsSick);
}
