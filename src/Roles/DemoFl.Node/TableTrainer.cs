using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Node;

/// <summary>
/// Trains on a table, which is read once the job has defined its columns. Reading may be slow, so the federation does not wait: the node
/// rejoins afterwards.
/// </summary>
/// <param name="name">The party's name.</param>
/// <param name="read">
/// Loads the party's training and held-out examples for a job, on a dedicated thread. Throws <see cref="InvalidDataException"/> or
/// <see cref="IOException"/> if they do not fit the job.
/// </param>
/// <param name="turns">As for <see cref="EmbeddedTrainer"/>.</param>
internal sealed class TableTrainer(string name, Func<JobTerms, TrainTest> read, SemaphoreSlim turns)
    : ITrainer,
        IAnswersSubjects,
        IValidator
{
    internal const string CannotFilter = "the job has a filter (where), which only a node with a table as --data can apply";

    private static readonly Dictionary<string, IPartySubject> NoSubjects = [];

    /// <summary>Null until the table is read. A job with other reading terms replaces it whole.</summary>
    private LoadedTable? _table;

    /// <summary>Handlers of the current job's auxiliary tasks: federated preprocessing and evaluation.</summary>
    public IReadOnlyDictionary<string, IPartySubject> Subjects => _table?.Subjects ?? NoSubjects;

    /// <inheritdoc cref="EmbeddedTrainer.Spending"/>
    public SpendingRule? Spending { get; init; }

    /// <summary>The disclosure log for the preparation; by default that of <see cref="Spending"/>. Set it before the table is read.</summary>
    internal PreparationLog? Log
    {
        get
        {
            if (field is not null || Spending is not { } rule)
            {
                return field;
            }

            return new PreparationLog(() => rule.Book, SmallestCount.Usual);
        }
        set;
    }

    /// <summary>
    /// The table as the owner's approvals see it; null if its columns and filter need none. Used only with a <see cref="Log"/>.
    /// </summary>
    internal Func<OwnerTableSource>? Source { get; init; }

    /// <summary>The log in which the table's reader has entered the run; null if this party does not keep it.</summary>
    internal DrawLog? Draws { get; init; }

    /// <summary>Whether the party evaluates on no rows, because the model may have been trained on those that it holds out.</summary>
    internal bool HasSeenHeldOutRows => _table is { HasSeenHeldOutRows: true };

    /// <summary>The fewest rows that a filter may keep or leave out.</summary>
    internal int MinRows { get; set; } = SmallestCount.Usual;

    /// <inheritdoc/>
    public bool HasValidationData => _table is { Trainer.HasValidationData: true };

    private LoadedTable Loaded => _table ?? throw new InvalidOperationException("The dataset is not loaded yet.");

    /// <summary>Whether the table was read for a job with these columns.</summary>
    internal bool HasRead(JobTerms job) => _table?.ReadUnder == ReadingTerms.Of(job);

    /// <summary>Reads the table for a run under the owner's level, unless it was read for a job with these columns.</summary>
    /// <exception cref="InvalidDataException">The table does not fit the job; the message lists every mismatch.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="NoAnswerException">The job's filter, or its schema's reading of a column, is refused.</exception>
    internal async Task ReadAsync(JobTerms job, RunId run, ProtectionLevel level)
    {
        if (HasRead(job))
        {
            return;
        }

        var rows = await HeavyWork.OnThreadOfItsOwn(() => ReadAdmitted(job, run, level));
        var sites = CreateSiteCheck(job, level);
        var validation = rows.HasSeenTest ? rows.Test.Subset([]) : rows.Test;
        var auxiliary = CreateAuxiliarySubjects(job, rows, validation, sites);
        var trainer = new EmbeddedTrainer(name, rows.Train, turns) { Validation = validation };
        var terms = ReadingTerms.Of(job);
        _table = new LoadedTable(trainer, terms, auxiliary)
        {
            Sites = sites,
            Rare = CreateRareCheck(job, rows, level),
            LayerLength = job.Table is { IsAgreed: true } ? PreparationLayer.LengthFor(rows.Train.Input.Length) : 0,
            TrainsWithAll = !job.SamplesParties,
            HasSeenHeldOutRows = rows.HasSeenTest,
        };
    }

    /// <inheritdoc/>
    public Task<string?> ObjectionAsync(JobTerms job, CancellationToken cancellation) => Loaded.Trainer.ObjectionAsync(job, cancellation);

    /// <inheritdoc/>
    public Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation)
    {
        var table = Loaded;
        table.Sites?.AdmitTraining(spec, table.TrainsWithAll);

        // The round that loses a group already reveals the others' sum, so its owners must decide before any is lost.
        if (spec.HasGroups || !spec.HasFixedParties)
        {
            table.Rare?.NotePartialRounds();
        }

        table.Rare?.Require(spec.Details?.ClassPersons ?? default, spec.Participants.Length, parameters.Span[..table.LayerLength]);
        return table.Trainer.TrainAsync(parameters, spec, cancellation);
    }

    /// <inheritdoc/>
    public Task<TrainingResult> EvaluateAsync(ReadOnlyMemory<float> parameters, RoundSpec spec, CancellationToken cancellation)
    {
        var table = Loaded;
        table.Sites?.AdmitEvaluation(spec);
        return table.Trainer.EvaluateAsync(parameters, spec, cancellation);
    }

    private FitSites? CreateSiteCheck(JobTerms job, ProtectionLevel level)
    {
        if (job is not { Noise: null, Delivery.HasLeaders: true, Table.IsAgreed: true })
        {
            return null;
        }

        if (Log is not { } log || Source is null)
        {
            return null;
        }

        bool isAudited = level == ProtectionLevel.Audited;
        var logOfJob = () => log.ForJob(Source()) with { IsAudited = isAudited };
        return new FitSites(logOfJob, job.Table.ColumnNames, job.KMin);
    }

    private RarePersons? CreateRareCheck(JobTerms job, TrainTest rows, ProtectionLevel level)
    {
        if (job is not { Noise: null, Table: { } task } || Log is not { } log || Source is null)
        {
            return null;
        }

        var source = log.ForJob(Source()) with { IsAudited = level == ProtectionLevel.Audited };
        return RarePersons.OfTraining(source, task, rows, MinRows);
    }

    /// <summary>Reads the rows. For a job without noise, the disclosure log must admit its reading of the columns.</summary>
    private TrainTest ReadAdmitted(JobTerms job, RunId run, ProtectionLevel level)
    {
        bool needsAdmission = job is { Noise: null, Table.IsAgreed: true };
        if (!needsAdmission || Log is not { } log || Source is null)
        {
            return ReadRows();
        }

        var source = Source() with { IsAudited = level == ProtectionLevel.Audited };
        return log.ReadAdmitted(source, run, job.Table!, ReadRows);

        TrainTest ReadRows()
        {
            if (job.Filter is null)
            {
                return read(job);
            }

            return ReadFiltered(job, run, level);
        }
    }

    /// <summary>Checks a filter here and not in the preparation round, which a job or a late party may skip.</summary>
    private TrainTest ReadFiltered(JobTerms job, RunId run, ProtectionLevel level)
    {
        TrainTest rows;
        try
        {
            rows = read(job);
        }
        catch (InvalidDataException e) when (e.Data.Contains(SchemaExamples.NoRowPasses))
        {
            throw new NoAnswerException(default(FilterCounts).Refusal(MinRows, Log is not null)!, e);
        }

        var counts = rows.Filtered ?? throw new NoAnswerException(CannotFilter);

        // Under an epsilon the noise protects each row, and a refusal would reveal a count.
        if (job.Noise is null)
        {
            if (counts.Refusal(MinRows, Log is not null) is { } refusal)
            {
                throw new NoAnswerException(refusal);
            }

            Log?.EnterFilter(run, job.Table!, rows, level);
        }

        return rows;
    }

    private Dictionary<string, IPartySubject> CreateAuxiliarySubjects(JobTerms job, TrainTest rows, Dataset validation, FitSites? sites)
    {
        if (job.Table is not { IsAgreed: true } table)
        {
            return [];
        }

        var log = Log;
        if (log is not null)
        {
            log = log with { HeldOut = rows.Test.PersonCount, IsFiltered = table.FilterText is not null };
        }

        var preparation = new PreparationParty(table, rows.Train) { Log = log, Sites = sites };
        return new()
        {
            [QueryLevels.SubjectOf(TableRun.Preparation, ProtectionLevel.Audited)] = preparation,
            [QueryLevels.SubjectOf(TableRun.Preparation, ProtectionLevel.Strict)] = preparation,
            [TableRun.Filling] = preparation,
            [TableRun.Evaluation] = new EvaluationParty(table, job.Model, validation) { Sites = sites },
        };
    }

    /// <summary>The parts of a job that decide which rows and columns are read, and which checks they pass.</summary>
    private readonly record struct ReadingTerms(string? Table, bool HasNoise)
    {
        public static ReadingTerms Of(JobTerms job)
        {
            bool hasNoise = job.Noise is not null;
            return new ReadingTerms(job.Table?.Text, hasNoise);
        }
    }

    /// <summary>The rows as one job has read them, with that job's checks and handlers.</summary>
    /// <param name="Trainer">Holds the rows.</param>
    /// <param name="ReadUnder">A job with equal terms reuses the rows.</param>
    /// <param name="Auxiliary">The handlers of preprocessing and evaluation; empty unless the job's columns are agreed by name.</param>
    private sealed record LoadedTable(EmbeddedTrainer Trainer, ReadingTerms ReadUnder, Dictionary<string, IPartySubject> Auxiliary)
    {
        /// <summary>Checks each round's sites against the disclosure log; null with noise, without leaders or without a log.</summary>
        public required FitSites? Sites { get; init; }

        /// <summary>Finds the persons whom the model would show; null with noise, without a log or without named columns.</summary>
        public required RarePersons? Rare { get; init; }

        /// <summary>The length of the model's <see cref="PreparationLayer"/>; 0 if it has none.</summary>
        public required int LayerLength { get; init; }

        /// <summary>Whether every training round has all of the job's sites, and not a sample.</summary>
        public required bool TrainsWithAll { get; init; }

        /// <inheritdoc cref="TableTrainer.HasSeenHeldOutRows"/>
        public required bool HasSeenHeldOutRows { get; init; }

        /// <summary>The trainer's own handlers, which it has for a job with noise, or else the auxiliary ones.</summary>
        public IReadOnlyDictionary<string, IPartySubject> Subjects => Trainer.Subjects.Count > 0 ? Trainer.Subjects : Auxiliary;
    }
}
