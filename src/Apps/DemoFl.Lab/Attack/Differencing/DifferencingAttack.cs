using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Jobs;
using DemoFl.Protocol;

namespace DemoFl.Lab.Attack.Differencing;

/// <summary>Reconstructs sites' updates from the sums of several rounds, after a dropout and with sampling, and with each cure.</summary>
internal sealed class DifferencingAttack
{
    public const string UsualData = "generated:train=1200";

    private const int Rounds = 60;
    private const int LossAfter = 30;
    private const int DropoutPercent = 10;

    private readonly Row[] _rows;

    public DifferencingAttack(string data, string model, CancellationToken cancellation)
    {
        string[] job = [$"data={data}", $"model={model}", "partition=dirichlet-equal:0.3", $"rounds={Rounds}", "lr=0.01"];
        var four = JobFile.Read(null, [.. job, "parties=4"]);
        var twelve = JobFile.Read(null, [.. job, "parties=12", "fraction=0.5"]);
        var ten = JobFile.Read(null, [.. job, "parties=10"]);
        _rows =
        [
            Attack("1 of 4 sites is lost", "continue", four, PartyLossPolicy.Continue, isCure: false),
            Attack("1 of 4 sites is lost", "wait", four, PartyLossPolicy.Wait, isCure: true),
            Attack("12 sites, fraction 0.5", "individually", twelve, policy: null, isCure: false),
            Attack("12 sites, fraction 0.5", "in groups", twelve, PartyLossPolicy.Groups, isCure: true),
            Attack("10 sites, 10 % drop out", "continue", ten, PartyLossPolicy.Continue, isCure: false),
            Attack("10 sites, 10 % drop out", "groups", ten, PartyLossPolicy.Groups, isCure: true),
        ];

        Row Attack(string scene, string rule, JobValues values, PartyLossPolicy? policy, bool isCure)
        {
            var run = new ObservedRun(values, policy)
            {
                LossAfter = ReferenceEquals(values, four) ? LossAfter : null,
                DropoutPercent = ReferenceEquals(values, ten) ? DropoutPercent : 0,
            };
            double accuracy = run.Play(cancellation);

            // Updates drift, so a loss shows best in the two sums around it.
            var used = run.LossAfter is null ? run.Rounds : run.Rounds.GetRange(LossAfter - 1, 2);
            double summed = run.Rounds.Average(round => round.Count) / values.Parties;
            return new Row(scene, rule, Reconstruction.Of(used, values.Parties), summed, accuracy, run.HasWarned, isCure);
        }
    }

    /// <summary>Whether exactly the cures isolate nobody.</summary>
    public bool IsAsPromised => _rows.All(row => row.IsCure == (row.Found.Isolated == 0));

    public void Write(TextWriter output)
    {
        output.WriteLine($"Sites with non-IID data train for {Rounds} rounds. The adversary has only the sums and their parties.\n");
        var table = new TextTable("run", "rule", "sites isolated", "best cosine", "share summed", "accuracy", "warned");
        foreach (var row in _rows)
        {
            var (isolated, cosine) = row.Found;
            string warns = row.Warns ? "yes" : "no";
            table.Add(row.Scene, row.Rule, $"{isolated}", Shown(cosine), Shown(row.Summed), Shown(row.Accuracy), warns);
        }

        table.Write(output);
        output.WriteLine(
            """

            The sums are solved for each site's mean update by least squares. Where no site is isolated, the estimate is the mean of
            its group or of all sites, and the cosine is that mean's similarity to one member. With on-party-lost set to wait, the run
            waits until the site returns. With groups, a server's default, a round does without the whole group of a site that drops out.
            A local run samples individually.

            """
        );
        output.WriteLine(IsAsPromised ? "All results match the threat model." : "SOME RESULTS CONTRADICT THE THREAT MODEL.");
    }

    public JsonObject ToJson() => new() { ["asPromised"] = IsAsPromised, ["results"] = new JsonArray([.. _rows.Select(JsonOf)]) };

    private static JsonObject JsonOf(Row row) =>
        new()
        {
            ["run"] = row.Scene,
            ["rule"] = row.Rule,
            ["isolated"] = row.Found.Isolated,
            ["cosine"] = row.Found.Cosine,
            ["summed"] = row.Summed,
            ["accuracy"] = row.Accuracy,
            ["warned"] = row.Warns,
        };

    private static string Shown(double value) => value.ToString("0.000", CultureInfo.InvariantCulture);

    private sealed record Row(string Scene, string Rule, Reconstruction Found, double Summed, double Accuracy, bool Warns, bool IsCure);
}
