using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Cli.Commands.Privacy;

/// <summary><c>demofl privacy plan</c>: computes the noise for a job's privacy budget and its accuracy cost on synthetic data.</summary>
internal sealed class PrivacyPlan
{
    /// <summary>Number of noisy runs over which the error is averaged.</summary>
    private const int Runs = 3;

    private readonly Argument<FileInfo?> _jobPath = SharedOptions.JobFile();
    private readonly Option<string[]> _set = SharedOptions.Set();
    private readonly Option<int?> _rows = new("--rows")
    {
        Description = "Total number of rows over all parties. Default: the size of the job's dataset.",
    };
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new PrivacyPlan().Build();

    private Command Build()
    {
        var command = new Command(
            "plan",
            """
            Compute the noise for a job's epsilon and estimate its accuracy cost on synthetic data of the same shape.

            Examples:
              demofl privacy plan job.yaml
              demofl privacy plan --set schema=schema.json --set epsilon=1 --rows 4000
            """
        )
        {
            _jobPath,
            _set,
            _rows,
            _json,
        };
        command.SetAction((parsed, cancellation) => Task.FromResult(Run(parsed, cancellation)));
        return command;
    }

    private int Run(ParseResult parsed, CancellationToken cancellation)
    {
        var values = JobFile.Read(parsed.GetValue(_jobPath)?.FullName, parsed.GetValue(_set)!);
        if (!values.Task.HasServer)
        {
            throw new CliException("layout is ledger, where each party adds its own noise. See its epsilons with demofl run --dry-run.");
        }

        if (values.Epsilon == 0)
        {
            throw new CliException("The job has no epsilon, and so no noise. Set it, such as --set epsilon=1.");
        }

        var job = JobFactory.Make(values);
        if (job.Model is null)
        {
            return ShowNoise(parsed, values, job.Rules.Noise!, job.Rules.EffectiveLeaders);
        }

        var terms = job.Rules.Noise!;
        int leaders = job.Rules.EffectiveLeaders;
        int rows = RowsOf(parsed, values);
        double noise = (double)terms.Deviation / ClippedSum.MostChange;
        PrivacySpending round = PrivacySpending.Gaussian(noise),
            all = PrivacySpending.Gaussian(noise, terms.Rounds);
        var twin = new SyntheticData(job, values.Seed);
        double without = twin.ErrorOf(rows, sources: 0, cancellation);
        double with = Enumerable.Range(0, Runs).Average(_ => twin.ErrorOf(rows, leaders, cancellation));
        var facts = new JsonObject
        {
            ["epsilon"] = values.Epsilon,
            ["delta"] = values.Delta,
            ["unit"] = values.Texts[PrivateJob.Unit.Key],
            ["rounds"] = terms.Rounds,
            ["roundEpsilon"] = PrivacyLoss.Of(round).EpsilonAt(values.Delta),
            ["renyiEpsilon"] = RenyiLoss.EpsilonAt(values.Delta, all),
            ["noise"] = noise,
            ["leaders"] = leaders,
            ["rows"] = rows,
            ["inputs"] = job.Model!.Input.Length,
            ["errorWithout"] = without,
            ["errorWith"] = with,
        };
        Facts.Write(parsed, _json, facts, output =>
        {
            string hidden = terms.Unit == PrivacyUnit.Record ? "row" : "owner";
            string multiple = NumberText.Trimmed(noise, 3);
            string scale = job.Model!.Objective.IsRegression ? ", of the target's range" : "";
            Line("budget", $"epsilon {values.Epsilon}, delta {values.Delta}, for each {hidden} and the whole job");
            Line(
                "rounds",
                $"{terms.Rounds:N0}; one alone would have an epsilon of {NumberText.Trimmed(PrivacyLoss.Of(round).EpsilonAt(values.Delta))}"
            );
            Line(
                "noise",
                $"standard deviation {multiple} times the sensitivity per {hidden}, on every coordinate, from each of {leaders} leaders"
            );
            Line("Renyi DP", $"epsilon {NumberText.Trimmed(RenyiLoss.EpsilonAt(values.Delta, all))}, as most other tools report it");
            Line("data", $"{rows:N0} synthetic rows of {job.Model.Input.Length:N0} features");
            Line("error", $"{NumberText.Percent(without, 3)} without noise, {NumberText.Percent(with, 3)} with it{scale}");

            void Line(string name, FormattableString text) => output.WriteLine(IRunPlan.Line(name, text));
        });
        return ExitCode.Success;
    }

    /// <summary>The noise alone, for a job without a built-in model to rehearse with.</summary>
    private int ShowNoise(ParseResult parsed, JobValues values, NoiseTerms terms, int leaders)
    {
        double noise = (double)terms.Deviation / GaussianRounds.Sensitivity;
        var facts = new JsonObject
        {
            ["epsilon"] = values.Epsilon,
            ["delta"] = values.Delta,
            ["unit"] = values.Texts[PrivateJob.Unit.Key],
            ["rounds"] = terms.Rounds,
            ["sampleRate"] = terms.SampleRate,
            ["noise"] = noise,
            ["leaders"] = leaders,
        };
        Facts.Write(parsed, _json, facts, output =>
        {
            Line(
                "budget",
                $"epsilon {values.Epsilon}, delta {values.Delta}, for each {values.Texts[PrivateJob.Unit.Key]} and the whole job"
            );
            Line("rounds", $"{terms.Rounds:N0}, each on {NumberText.Trimmed(100 * terms.SampleRate, 3)} % of the rows");
            Line("noise", $"standard deviation {NumberText.Trimmed(noise, 3)} times the sensitivity, from each of {leaders} leaders");
            if (terms.Plan is not null)
            {
                Line("in total", $"a noise multiplier of {NumberText.Trimmed(2 * noise * Math.Sqrt(leaders), 3)}, times gradient-clip");
            }

            if (parsed.GetValue(_rows) is not null)
            {
                Line("per round", $"{terms.SampleRate * RowsOf(parsed, values):N0} rows expected");
            }

            void Line(string name, FormattableString text) => output.WriteLine(IRunPlan.Line(name, text));
        });
        return ExitCode.Success;
    }

    private int RowsOf(ParseResult parsed, JobValues values)
    {
        if (parsed.GetValue(_rows) is { } rows)
        {
            return rows is > 0 and <= 10_000_000 ? rows : throw new CliException($"--rows is {rows}; it must be 1 to 10000000.");
        }

        if (values.HasSchema && !Datasets.IsTable(values.Data))
        {
            throw new CliException("The job has no local data to count. Give the approximate total number of rows with --rows.");
        }

        return JobFactory.Load(values).Data.Train.Count;
    }
}
