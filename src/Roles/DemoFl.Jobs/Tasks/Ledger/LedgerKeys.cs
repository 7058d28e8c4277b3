using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using DemoFl.Learning;
using DemoFl.Ledger;
using DemoFl.Privacy;

namespace DemoFl.Jobs;

/// <summary>A ledger job's keys for its schedules, regulariser, mini-batches, model and computing nodes.</summary>
internal sealed partial class LedgerKeys(JobValues job)
{
    private const string ScheduleKey = "epsilon-schedule",
        RateKey = "lr-schedule",
        BatchKey = "mini-batch",
        NodesKey = "computing-nodes",
        GradientsKey = "min-gradients",
        Automatic = "auto",
        Decaying = "decaying";

    private const string NodesPattern = "^[A-Za-z0-9][A-Za-z0-9._-]*(, ?[A-Za-z0-9][A-Za-z0-9._-]*)*$";

    /// <summary>Beyond this, a decaying schedule has less than a tenth of its budget left.</summary>
    private const int UsefulDecayingBlocks = 10;

    private static readonly JobSetting<int> BatchSize = JobSetting.Integer(
            BatchKey,
            0,
            0,
            int.MaxValue,
            "ledger: examples that a party samples per block; 0 for all"
        ),
        Gradients = JobSetting.Integer(
            GradientsKey,
            0,
            0,
            LedgerTerms.MaxHolders,
            "ledger: the fewest gradients in a valid block, never below a quorum; at the number of data holders, none can be omitted"
        );
    private static readonly JobSetting<double> BlockReward = JobSetting.Number(
        "block-reward",
        1,
        0,
        1e9,
        "ledger: amount that data holders owe a block's writer, in any unit"
    );
    public static readonly JobSetting<double> Penalty = JobSetting.Number(
        "l2-penalty",
        0,
        0,
        1e6,
        "ledger: the regulariser; this multiple of the weights is added to the aggregate of the parties' gradient sums"
    );
    private static readonly JobSetting<string> Rate = QueryKey.Choice(
        RateKey,
        "ledger: the step of block t; sqrt: lr / sqrt(t); constant: lr; epsilon-squared: lr (2 / (t (t + 1)))^2; adaptive: Adam, with "
            + "its own defaults for lr, example-clip and l2-penalty; auto: epsilon-squared with the decaying epsilon-schedule, sqrt if "
            + "lr or l2-penalty is set, otherwise adaptive",
        [Automatic, .. LearningRateSchedule.All.Select(schedule => schedule.Name)]
    );
    public static readonly JobSetting<string> Computing = new(
        NodesKey,
        "0",
        "COUNT, NAME[,NAME...]",
        "ledger: the parties that have no data and only write and validate blocks; institutions must be named",
        () =>
            new()
            {
                ["type"] = new JsonArray("integer", "string", "array"),
                ["minimum"] = 0,
                ["pattern"] = NodesPattern,
            },
        ParseNodes
    )
    {
        Separator = ',',
    };

    public static JobSetting[] Settings =>
        [
            QueryKey.Choice(
                ScheduleKey,
                "ledger: how epsilon is divided (LearningChainEx); uniform: epsilon / rounds; decaying: epsilon / (t (t + 1)) for block t",
                "uniform",
                Decaying
            ),
            BatchSize,
            Computing,
            BlockReward,
            Gradients,
            Rate,
            Penalty,
        ];

    public LearningRateSchedule RateSchedule =>
        NamedRateSchedule ?? (Decays ? LearningRateSchedule.EpsilonSquared : LearningRateSchedule.Sqrt);

    /// <summary>Null if the job leaves the choice to the ledger.</summary>
    public LearningRateSchedule? NamedRateSchedule => LearningRateSchedule.Parse(job.TextOf(RateKey) ?? Automatic);

    public double L2Penalty => job.Get(Penalty);

    public EpsilonSchedule? Schedule => job.IsPrivate ? new EpsilonSchedule(job.Epsilon, job.Rounds, Decays) : null;

    /// <summary>The privacy cost of the whole job; null without noise.</summary>
    public PrivacySpending? Cost =>
        Schedule switch
        {
            { Decays: true } schedule => PrivacySpending.Pure(schedule.SpentAfter(job.Rounds)),
            { } schedule => PrivacySpending.Pure(schedule.At(1), job.Rounds),
            _ => job.RoundEpsilon > 0 ? PrivacySpending.Pure(job.RoundEpsilon, job.Rounds) : null,
        };

    public int Batch => job.Get(BatchSize);

    public int MinGradients => job.Get(Gradients);

    public double Reward => job.Get(BlockReward);

    /// <summary>The computing nodes' names; generated if the job gives a count.</summary>
    public string[] ComputingNodes
    {
        get
        {
            string text = job.TextOf(NodesKey) ?? "0";
            if (uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint count))
            {
                return [.. Numbered("compute", (int)Math.Min(count, LedgerTerms.MaxHolders))];
            }

            return job.Texts[NodesKey].Split(',');
        }
    }

    public int DataHolders => job.Parties - ComputingNodes.Length;

    /// <summary>The parties of <c>demofl run</c>: data holders, then computing nodes.</summary>
    public string[] LocalNames => [.. Numbered("holder", job.Parties).Except(ComputingNodes).Take(DataHolders), .. ComputingNodes];

    /// <summary>Units of the hidden layers; null if a ledger cannot train the model.</summary>
    public ImmutableArray<int>? Hidden
    {
        get
        {
            if (job.Model is "softmax" or "linear")
            {
                return [];
            }

            if (job.Model.Split(':') is not ["mlp", var layers])
            {
                return null;
            }

            int[] units = Array.ConvertAll(layers.Split(','), UnitsOf);
            bool isSupported = units.Length <= Models.MaxHiddenLayers && units.All(count => count is > 0 and <= Models.MaxUnits);
            return isSupported ? ImmutableArray.Create(units) : null;
        }
    }

    /// <summary>The error for keys that contradict each other, or null.</summary>
    public string? Objection
    {
        get
        {
            if (job is { IsPrivate: true, RoundEpsilon: > 0 })
            {
                return "epsilon and epsilon-round are both set. Keep the total, or the epsilon per block.";
            }

            if (Decays && !job.IsPrivate)
            {
                return $"{ScheduleKey} is set, and epsilon is not. Leave it out, or set epsilon.";
            }

            if (RateSchedule == LearningRateSchedule.EpsilonSquared && !Decays)
            {
                return $"{RateKey} is epsilon-squared, which needs {ScheduleKey} decaying. Set that, or leave {RateKey} out.";
            }

            if (L2Penalty * job.LearningRate > 1 && RateSchedule != LearningRateSchedule.Adaptive)
            {
                return "l2-penalty times lr is above 1, so each block would flip the weights' signs. Lower either.";
            }

            if (Demands.FirstOrDefault(d => job.Parties > 0 && d.Holders > DataHolders) is { Key: { } key } demand)
            {
                return $"{key} needs {demand.Holders} or more data holders, "
                    + $"and {Math.Max(0, DataHolders)} of the {job.Parties} parties have data. Lower it, or raise parties.";
            }

            return null;
        }
    }

    private bool Decays => job.TextOf(ScheduleKey) == Decaying;

    /// <summary>A rule that needs more than all parties has its own error.</summary>
    private (string Key, int Holders)[] Demands =>
        [
            (NodesKey, 1),
            (GradientsKey, MinGradients),
            ("garbage", job.Garbage),
            ("rule", Math.Min(job.Parties, job.Rule.OfVectors.LeastHolders)),
        ];

    /// <summary>The job with the adaptive step and its defaults written out, unless its keys are meant for another step.</summary>
    /// <param name="stored">The terms of the adaptive ledger that the job resumes, which replace the defaults; null for a new one.</param>
    public JobValues WithAdaptiveDefaults(LedgerTerms? stored)
    {
        bool impliesOtherStep = Decays || job.IsGiven(LocalTrainingKeys.LearningRate.Key) || job.IsGiven(Penalty.Key);
        bool isOpen = NamedRateSchedule is null && (stored is not null || !impliesOtherStep);
        if (!isOpen && NamedRateSchedule != LearningRateSchedule.Adaptive)
        {
            return job;
        }

        var resolved = job.With(Rate, LearningRateSchedule.Adaptive.Name)!;
        SetDefault(LocalTrainingKeys.LearningRate, stored?.LearningRate ?? (Hidden is [] ? 1 : 0.2));

        // Clipping biases the probabilities, so without noise it only limits outliers.
        SetDefault(LedgerLayout.ExampleClip, stored?.Clip ?? (Cost is null ? 100 : 2));

        // The aggregate is one party's gradient sum, so the penalty on the pooled rows is divided.
        SetDefault(Penalty, stored?.L2Penalty ?? Math.Round(LedgerTerms.DefaultPenalty(isLinear: Hidden is []) / DataHolders, 4));
        return resolved;

        void SetDefault(JobSetting setting, double value) =>
            resolved = job.IsGiven(setting.Key) ? resolved : resolved.With(setting, value.ToString(CultureInfo.InvariantCulture))!;
    }

    /// <summary>Valid settings that are unlikely to do what the user expects.</summary>
    public IEnumerable<Diagnostic> Warnings()
    {
        if (Decays && RateSchedule != LearningRateSchedule.EpsilonSquared && job.Rounds > UsefulDecayingBlocks)
        {
            yield return LedgerCodes.GrowingNoise.Of(
                $"The decaying schedule gives the last block {job.Rounds * (job.Rounds + 1L) / 2} times the noise of the first, "
                    + $"which usually ruins the model. Leave {RateKey} out, or use the uniform schedule."
            );
        }

        if (RateSchedule == LearningRateSchedule.EpsilonSquared && job.HasSchema)
        {
            yield return LedgerCodes.DecayWithBounds.Of(
                "The decaying schedule amounts to about one gradient step, which learns little from columns that are scaled by a "
                    + $"schema's bounds. Leave {ScheduleKey} out, unless the values are centred within tight bounds."
            );
        }

        if (job.IsPrivate && !job.HasSchema && Datasets.IsTable(job.Data) && !job.Data.Contains("scale=none", StringComparison.Ordinal))
        {
            yield return LedgerCodes.ExactScales.Of(
                "The model file holds the exact column means and standard deviations of the job's data, which epsilon does not "
                    + "cover. Set schema to use public bounds."
            );
        }

        if (job.IsGiven(LocalTrainingKeys.Batch.Key) && !job.IsGiven(BatchKey))
        {
            yield return LedgerCodes.BatchUnused.Of("batch does not apply to a ledger. Set mini-batch instead.");
        }
    }

    private static (string Value, string Canonical)? ParseNodes(string text)
    {
        var names = text.Split(',', StringSplitOptions.TrimEntries).Distinct();
        return Nodes().IsMatch(text) ? (text, string.Join(',', names)) : null;
    }

    private static IEnumerable<string> Numbered(string role, int count) =>
        Enumerable.Range(1, count).Select(i => string.Create(CultureInfo.InvariantCulture, $"{role}-{i:D3}"));

    private static int UnitsOf(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int n) ? n : 0;

    [GeneratedRegex(NodesPattern)]
    private static partial Regex Nodes();
}
