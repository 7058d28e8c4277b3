using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Lab.Attack;
using DemoFl.Lab.Attack.Byzantine;
using DemoFl.Lab.Attack.Differencing;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl attack</c>: what adversaries make of a round, scheme by scheme.</summary>
internal sealed class AttackCommand
{
    private readonly Option<string> _data = new("--data")
    {
        Description = "Training data: a table's path, generated[:...], mnist:DIR or cifar10:DIR.", DefaultValueFactory = _ => "generated",
    };

    private readonly Option<string> _model = new("--model")
    {
        Description = "Model: softmax, mlp:UNITS[,UNITS] or cnn.", DefaultValueFactory = _ => "mlp:128",
    };

    private readonly Option<int> _leaders = new("--leaders")
    {
        Description = $"Number of leaders, {AttackScene.MinLeaders} to {AttackScene.MaxLeaders}.", DefaultValueFactory = _ => 3,
    };

    private readonly Option<int?> _corrupt = new("--corrupt")
    {
        Description = "Number of leaders that collude with the coordinator, from 0 to all. Default: try every number.",
    };

    private readonly Option<bool> _rules = new("--rules")
    {
        Description = "Run poisoning attacks against each aggregation rule instead of the privacy attack.",
    };

    private readonly Option<bool> _differencing = new("--differencing")
    {
        Description = "Attack the sums of several rounds instead, with and without fixed parties and sampling in groups.",
    };

    private readonly Option<int> _liars = new("--liars")
    {
        Description = $"With --rules: how many of the {RuleAttacks.Parties} parties are Byzantine, 1 to {RuleAttacks.MaxByzantine}.", DefaultValueFactory = _ => 3,
    };

    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new AttackCommand().Build();

    private Command Build()
    {
        var command = new Command("attack", """
            Run an update reconstruction attack against the papers' Algorithm 1 and against DemoFl's aggregation modes.

            The coordinator colludes with a growing number of leaders. The round runs the production code in this process, without a
            network, and the adversary gets everything its processes held. Exit code 1 if a result contradicts the threat model.

            With --rules, Byzantine parties send poisoned updates instead, and the table shows each rule's final test error in %.

            Examples:
              demofl attack
              demofl attack --leaders 5 --corrupt 4
              demofl attack --data mnist:data/mnist --model softmax
              demofl attack --differencing
              demofl attack --rules --liars 8
            """) { _data, _model, _leaders, _corrupt, _differencing, _rules, _liars, _json };
        command.SetAction(Run);
        return command;
    }

    private int Run(ParseResult parsed)
    {
        if (parsed.GetValue(_differencing))
        {
            return RunDifferencing(parsed);
        }

        if (parsed.GetValue(_rules))
        {
            return RunRules(parsed);
        }

        if (IsGiven(parsed, _liars))
        {
            throw new CliException("--liars requires --rules. Add --rules, or remove --liars.");
        }

        int leaders = parsed.GetValue(_leaders);
        if (leaders is < AttackScene.MinLeaders or > AttackScene.MaxLeaders)
        {
            throw new CliException($"--leaders is {leaders}; it must be {AttackScene.MinLeaders} to {AttackScene.MaxLeaders}.");
        }

        if (parsed.GetValue(_corrupt) is { } corrupt && (corrupt < 0 || corrupt > leaders))
        {
            throw new CliException($"--corrupt is {corrupt}; it must be 0 to the number of leaders, {leaders}.");
        }

        using var stop = new StopSignal(watchInput: false);
        var clock = Stopwatch.StartNew();
        var report = Attacks.Run(AttackScene.Make(parsed.GetValue(_data)!, parsed.GetValue(_model)!, leaders), parsed.GetValue(_corrupt), stop.Token);
        Facts.Write(parsed, _json, ToJson(report), output => Write(report, clock.Elapsed, output));
        return report.IsAsPromised ? ExitCode.Success : ExitCode.Failed;
    }

    private static bool IsGiven(ParseResult parsed, Option option) => parsed.GetResult(option) is { Implicit: false };

    private int RunDifferencing(ParseResult parsed)
    {
        if (IsGiven(parsed, _leaders) || IsGiven(parsed, _corrupt) || IsGiven(parsed, _rules) || IsGiven(parsed, _liars))
        {
            throw new CliException("--differencing takes only --data, --model and --json. Remove the other options.");
        }

        using var stop = new StopSignal(watchInput: false);
        string data = IsGiven(parsed, _data) ? parsed.GetValue(_data)! : DifferencingAttack.UsualData;
        var attack = new DifferencingAttack(data, IsGiven(parsed, _model) ? parsed.GetValue(_model)! : "softmax", stop.Token);
        Facts.Write(parsed, _json, attack.ToJson(), attack.Write);
        return attack.IsAsPromised ? ExitCode.Success : ExitCode.Failed;
    }

    private int RunRules(ParseResult parsed)
    {
        int liars = parsed.GetValue(_liars);
        if (liars is < 1 or > RuleAttacks.MaxByzantine)
        {
            throw new CliException($"--liars is {liars}; it must be 1 to {RuleAttacks.MaxByzantine}.");
        }

        if (IsGiven(parsed, _leaders) || IsGiven(parsed, _corrupt))
        {
            throw new CliException("--leaders and --corrupt configure the privacy attack and cannot be combined with --rules. Remove them or --rules.");
        }

        using var stop = new StopSignal(watchInput: false);
        var attacks = new RuleAttacks(
            IsGiven(parsed, _data) ? parsed.GetValue(_data)! : RuleAttacks.UsualData, IsGiven(parsed, _model) ? parsed.GetValue(_model)! : "softmax", liars);
        var (rows, replays) = attacks.Run(stop.Token);
        Facts.Write(parsed, _json, RuleAttackText.ToJson(attacks, rows, replays), output => RuleAttackText.Write(attacks, rows, replays, output));
        return replays.All(r => r.Refusal is not null) ? ExitCode.Success : ExitCode.Failed;
    }

    private static void Write(AttackReport report, TimeSpan took, TextWriter output)
    {
        var scene = report.Scene;
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"""
            {scene.Parts.Count} parties train {scene.Model.Name}, d = {scene.Dimension:N0} parameters; {scene.Leaders} of them lead. The victim is not a leader.
            Each row pools everything that the adversary's processes held in a round, and compares the best linear
            combination of it with the victim's true update.

            """));
        var table = new TextTable("scheme", "adversary", "vectors", "|cosine|", "bound", "verdict");
        foreach (var row in report.Results)
        {
            string bound = row.IsRecoveryExpected
                ? $"> {AttackResult.Recovered.ToString("0.00", CultureInfo.InvariantCulture)}"
                : $"< {row.Bound.ToString("0.0000", CultureInfo.InvariantCulture)}";
            table.Add(row.Scheme, row.Adversary, $"{row.Vectors}", row.Cosine.ToString("0.0000", CultureInfo.InvariantCulture), bound, row.Verdict);
        }

        table.Write(output);
        Explain(report, output);
        string outcome = report.IsAsPromised ? "All results match the threat model." : "SOME RESULTS CONTRADICT THE THREAT MODEL.";
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{outcome} {took.TotalSeconds:0.0} s"));
    }

    private static void Explain(AttackReport report, TextWriter output) => output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"""

        Algorithm 1 is the papers' split: each share is the whole update times a random number, so one share gives it away.
        Corrupting every leader is outside the threat model; those rows are a positive control for the attack.

        Method. Everyone learns the sum of all updates, which is the new model; its cosine with the victim's
        update is {report.SumCosine:0.00}. The guarantee is that nobody learns more. So prior knowledge (the old model, the
        honest parties' sum, the corrupt nodes' own updates) is projected out of everything, and the rest is measured.
        The adversary first sums each party's vectors in the ring, and adds and subtracts vectors that could share a
        mask; then it combines all its vectors, with oracle coefficients, fitted by least squares to a
        tenth of the victim's true update, and evaluated on the rest. Chance gives 1/sqrt(d) = {1 / Math.Sqrt(report.Scene.Dimension):0.0000}; the bound is five
        times that. Only one round is attacked; --differencing attacks the sums of several rounds.

        """));

    private static JsonObject ToJson(AttackReport report) => new()
    {
        ["model"] = report.Scene.Model.Name, ["dimension"] = report.Scene.Dimension, ["parties"] = report.Scene.Parts.Count,
        ["leaders"] = report.Scene.Leaders, ["bound"] = report.Scene.Bound, ["sumCosine"] = report.SumCosine, ["asPromised"] = report.IsAsPromised,
        ["results"] = new JsonArray([.. report.Results.Select(row => (JsonNode)new JsonObject
        {
            ["scheme"] = row.Scheme, ["adversary"] = row.Adversary, ["vectors"] = row.Vectors, ["cosine"] = row.Cosine,
            ["recoveryExpected"] = row.IsRecoveryExpected, ["asPromised"] = row.IsAsPromised,
        })]),
    };
}
