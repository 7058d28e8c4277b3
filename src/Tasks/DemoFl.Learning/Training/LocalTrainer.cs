using DemoFl.Storage;

namespace DemoFl.Learning;

/// <summary>
/// Trains a model on one party's examples, in the caller's thread and as many more as it is given. Equal parameters, settings and seed give equal bits
/// on one machine, whatever the number of threads. What it computes in is allocated once and shared with the trainers that come after it
/// (<see cref="TrainingMemory"/>). Not thread-safe: one call at a time.
/// </summary>
internal sealed class LocalTrainer
{
    /// <summary>Larger batches are worked off in chunks of this many examples, so that activations stay within the caches.</summary>
    private const int MaxChunk = 64;

    /// <summary>Multiply-adds of a step, forward, from which on it is shared: below, waking others takes longer than the step.</summary>
    private const long MinSharedProducts = 2_000_000;

    private static readonly PartialWork<Update> DoUpdate = Descend;

    private readonly Model _model;
    private readonly Dataset _data;
    private readonly int[] _order;
    private readonly Loss _loss;

    /// <exception cref="ArgumentException">The data set is empty or does not suit the model.</exception>
    public LocalTrainer(Model model, Dataset data)
        : this(model, data, model.Loss)
    {
    }

    /// <summary>Likewise with a loss of the party's own.</summary>
    internal LocalTrainer(Model model, Dataset data, Loss loss)
    {
        model.RequireTargets(data);
        if (data.Count == 0) throw new ArgumentException("There is nothing to train on: the data set is empty.", nameof(data)).DueToInput();

        _model = model;
        _data = data;
        _order = new int[data.Count];
        _loss = loss;
    }

    /// <summary>Runs the epochs; examples are shuffled anew in each.</summary>
    /// <param name="parameters">In: the global model W_t. Out: the party's W_i. Unchanged after an exception.</param>
    /// <param name="settings">Epochs, batch size, learning rate and the like.</param>
    /// <param name="seed">Decides the order of the examples; should differ from round to round.</param>
    /// <param name="ct">Checked before every step.</param>
    /// <param name="progress">Told the share done, 0 to 1, after every step, in this thread.</param>
    /// <param name="processors">
    /// A place for each processor that may be used, of which the caller holds one; null for no other than that. From step to step the trainer takes those
    /// that are free and gives them back, so that trainers share a machine and the last one at work has all of it.
    /// </param>
    /// <exception cref="ArgumentException">A setting is out of range or the number of parameters is not the model's.</exception>
    /// <exception cref="TrainingDivergedException">The loss is no longer finite: the learning rate is too large for the data.</exception>
    public TrainingResult Train(
        Span<float> parameters,
        TrainingSettings settings,
        ulong seed,
        CancellationToken ct,
        IProgress<double>? progress = null,
        SemaphoreSlim? processors = null)
    {
        settings.Validate();
        _model.RequireLength(parameters.Length);
        var batchSize = Math.Min(settings.BatchSize, _data.Count);
        var isShared = _model.Layers.Sum(layer => layer.Products) * batchSize >= MinSharedProducts;
        var memory = TrainingMemory.Take(_model, Math.Min(batchSize, MaxChunk));
        try
        {
            parameters.CopyTo(memory.Parameters.Span);
            if (settings.Momentum > 0) memory.Velocity.Clear();
            var tally = RunEpochs(memory, parameters, settings, new SeededRandom(seed), progress, isShared ? processors : null, ct);
            memory.Parameters.Span.CopyTo(parameters);
            return new TrainingResult(_data.Count, tally.Loss, tally.Correct, _data.Count);
        }
        finally
        {
            if (processors is not null) memory.Workspace.Team.GiveBack(processors);
            memory.PutBack();
        }
    }

    /// <summary>Subtracts the mean gradient over all examples from the parameters, and returns the metrics from before.</summary>
    internal TrainingResult SubtractGradient(Span<float> parameters, CancellationToken ct)
    {
        _model.RequireLength(parameters.Length);
        var memory = TrainingMemory.Take(_model, Math.Min(_data.Count, MaxChunk));
        try
        {
            parameters.CopyTo(memory.Parameters.Span);

            // Summed in doubles: near the minimum, the examples' gradients cancel.
            var (sum, tally) = (new double[parameters.Length], default(Tally));
            foreach (var chunk in Enumerable.Range(0, _data.Count).Chunk(MaxChunk))
            {
                ct.ThrowIfCancellationRequested();
                ComputeGradient(memory, chunk, ref tally);
                var gradient = memory.Gradient.Span;
                for (var i = _model.FixedLength; i < sum.Length; i++) sum[i] += (double)gradient[i] * chunk.Length;
            }

            for (var i = _model.FixedLength; i < sum.Length; i++) parameters[i] -= (float)(sum[i] / _data.Count);
            return new TrainingResult(_data.Count, tally.Loss, tally.Correct, _data.Count) { IsGradient = true };
        }
        finally
        {
            memory.PutBack();
        }
    }

    private Tally RunEpochs(
        TrainingMemory memory,
        ReadOnlySpan<float> start,
        TrainingSettings settings,
        SeededRandom random,
        IProgress<double>? progress,
        SemaphoreSlim? processors,
        CancellationToken ct)
    {
        for (var i = 0; i < _order.Length; i++) _order[i] = i;

        // Not the columns' scale, which weight decay must not shrink either.
        var fixedLength = _model.FixedLength;
        var stepsPerEpoch = (_data.Count + settings.BatchSize - 1) / settings.BatchSize;
        var tally = default(Tally);
        for (var epoch = 0; epoch < settings.Epochs; epoch++)
        {
            tally = default;
            random.Shuffle(_order);
            for (var step = 0; step < stepsPerEpoch; step++)
            {
                ct.ThrowIfCancellationRequested();
                if (processors is not null) memory.Workspace.Team.Borrow(processors);
                var first = step * settings.BatchSize;
                var batch = _order.AsSpan(first, Math.Min(settings.BatchSize, _order.Length - first));
                ComputeGradient(memory, batch, ref tally);
                if (settings.Proximal > 0)
                    ProximalTerm.Add(memory.Gradient.Span[fixedLength..], memory.Parameters.Span[fixedLength..], start[fixedLength..], settings.Proximal);
                memory.Workspace.Team.Run(new Update(memory, settings, fixedLength), DoUpdate, Update.UnitsOf(start.Length - fixedLength));
                progress?.Report((((double)epoch * stepsPerEpoch) + step + 1) / ((double)settings.Epochs * stepsPerEpoch));
            }

            if (!double.IsFinite(tally.Loss))
                throw new TrainingDivergedException(epoch + 1, settings.LearningRate);
        }

        return tally;
    }

    private void ComputeGradient(TrainingMemory memory, ReadOnlySpan<int> batch, ref Tally tally)
    {
        var (workspace, parameters) = (memory.Workspace, memory.Parameters);
        var scale = _model.TargetScaleIn(parameters.Span);
        for (var first = 0; first < batch.Length; first += workspace.MaxExamples)
        {
            var chunk = batch.Slice(first, Math.Min(workspace.MaxExamples, batch.Length - first));
            for (var i = 0; i < chunk.Length; i++) _data.FeaturesOf(chunk[i]).CopyTo(workspace.InputOf(i));
            workspace.Forward(parameters.Span, chunk.Length);
            for (var i = 0; i < chunk.Length; i++)
            {
                var outputs = workspace.OutputsOf(i);
                tally.Loss += _loss.Measure(outputs, scale.Of(_data.TargetOf(chunk[i])), 1f / batch.Length, workspace.OutputsGradientOf(i));
                if (!_data.IsRegression && SoftmaxLoss.ClassOf(outputs) == _data.LabelOf(chunk[i])) tally.Correct++;
            }

            workspace.Backward(parameters.Span, memory.Gradient.Span, chunk.Length, accumulate: first > 0);
        }
    }

    private static void Descend(in Update update, in Part part)
    {
        var (memory, settings, fixedLength) = update;
        var weights = memory.Parameters.Span[fixedLength..];
        var (begin, end) = part.Of(Update.UnitsOf(weights.Length));
        var range = (begin * Update.Unit)..Math.Min(end * Update.Unit, weights.Length);
        var gradient = memory.Gradient.Span[fixedLength..][range];
        var (rate, decay) = (settings.LearningRate, settings.WeightDecay);
        if (settings.Momentum > 0) Elementwise.Descend(weights[range], gradient, memory.Velocity[fixedLength..][range], rate, settings.Momentum, decay);
        else Elementwise.Descend(weights[range], gradient, rate, decay);
    }

    /// <summary>One step down the gradient, of all weights that are trained.</summary>
    private readonly record struct Update(TrainingMemory Memory, TrainingSettings Settings, int FixedLength)
    {
        /// <summary>Weights that stay together.</summary>
        public const int Unit = 4096;

        public static int UnitsOf(int weights) => (weights + Unit - 1) / Unit;
    }

    private struct Tally
    {
        public double Loss;
        public long Correct;
    }
}
