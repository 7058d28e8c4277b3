using System.Runtime.ExceptionServices;
using DemoFl.Storage;

namespace DemoFl.Learning;

/// <summary>Judges parameters on a data set. Stateless and thread-safe; the result does not depend on the number of threads.</summary>
internal static class Evaluator
{
    /// <summary>The most threads.</summary>
    public const int MaxThreads = 1_024;

    // A fixed block, so that sums are added in one order whatever the number of threads.
    private const int BlockExamples = 64;

    /// <summary>The mean loss and the accuracy over the whole data set.</summary>
    /// <exception cref="ArgumentException">The data set is empty or does not suit the model, or the parameters do not.</exception>
    public static Evaluation Evaluate(Model model, ReadOnlySpan<float> parameters, Dataset data, CancellationToken ct, int threads = 1)
    {
        if (data.Count == 0) throw new ArgumentException("There is nothing to evaluate on: the data set is empty.", nameof(data))
            .DueToInput();

        model.RequireTargets(data);
        var losses = new double[data.Count];
        var correct = 0;
        var scale = model.TargetScaleIn(parameters);
        Run(model, parameters, data, threads, Judge, ct);
        return new Evaluation(losses.Sum() / data.Count, (double)correct / data.Count, data.Count);

        void Judge(int example, ReadOnlySpan<float> outputs)
        {
            losses[example] = model.Loss.Measure(outputs, scale.Of(data.TargetOf(example)));
            if (!data.IsRegression && SoftmaxLoss.ClassOf(outputs) == data.LabelOf(example)) Interlocked.Increment(ref correct);
        }
    }

    /// <summary>The predicted class of every example, in order.</summary>
    /// <exception cref="ArgumentException">The data set or the parameters do not suit the model, or it predicts a number.</exception>
    public static int[] Predict(Model model, ReadOnlySpan<float> parameters, Dataset data, CancellationToken ct, int threads = 1)
    {
        if (model.Objective.IsRegression) throw new ArgumentException($"The model {model.Name} predicts a number, not a class; use {nameof(PredictOutputs)}.", nameof(model));

        var predictions = new int[data.Count];
        Run(model, parameters, data, threads, (example, outputs) => predictions[example] = SoftmaxLoss.ClassOf(outputs), ct);
        return predictions;
    }

    /// <summary>
    /// What the model says of every example, in order: row-major [Count x Model.Classes] the probability of each class, or in regression the number alone.
    /// Needs no labels or targets.
    /// </summary>
    /// <exception cref="ArgumentException">The data set or the parameters do not suit the model.</exception>
    public static float[] PredictOutputs(Model model, ReadOnlySpan<float> parameters, Dataset data, CancellationToken ct, int threads = 1)
    {
        var predictions = new float[(long)data.Count * model.Classes];
        Run(model, parameters, data, threads, (example, outputs) => model.Loss.Predict(outputs, predictions.AsSpan(example * model.Classes, model.Classes)), ct);
        if (model.Objective.IsRegression)
        {
            var scale = model.TargetScaleIn(parameters);
            for (var i = 0; i < predictions.Length; i++) predictions[i] = scale.Back(predictions[i]);
        }

        return predictions;
    }

    /// <summary>Gives the outputs for each example to <paramref name="take"/>, in any order and from several threads at once.</summary>
    private static void Run(Model model, ReadOnlySpan<float> parameters, Dataset data, int threads, TakeOutputs take, CancellationToken ct)
    {
        model.RequireFits(data);
        model.RequireLength(parameters.Length);
        ArgumentOutOfRangeException.ThrowIfLessThan(threads, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(threads, MaxThreads);

        var blocks = (data.Count + BlockExamples - 1) / BlockExamples;
        if (threads == 1 || blocks <= 1)
        {
            var workspace = new ModelWorkspace(model, Math.Clamp(data.Count, 1, BlockExamples), training: false);
            for (var block = 0; block < blocks; block++)
            {
                ct.ThrowIfCancellationRequested();
                RunBlock(workspace, parameters, data, block * BlockExamples, take);
            }

            return;
        }

        // A span cannot cross threads. Threads of our own, and not the pool's: whoever evaluates beside a server keeps that one answering.
        var copy = parameters.ToArray();
        var last = -1;
        Exception? failure = null;
        var others = new Thread[Math.Min(threads, blocks) - 1];
        for (var i = 0; i < others.Length; i++)
        {
            others[i] = new Thread(Work) { IsBackground = true, Name = "evaluation" };
            others[i].Start();
        }

        Work();
        foreach (var other in others) other.Join();
        if (failure is not null) ExceptionDispatchInfo.Throw(failure);

        void Work()
        {
            try
            {
                var workspace = new ModelWorkspace(model, BlockExamples, training: false);
                for (int block; Volatile.Read(ref failure) is null && (block = Interlocked.Increment(ref last)) < blocks;)
                {
                    ct.ThrowIfCancellationRequested();
                    RunBlock(workspace, copy, data, block * BlockExamples, take);
                }
            }
            catch (Exception e)
            {
                Interlocked.CompareExchange(ref failure, e, null);
            }
        }
    }

    private static void RunBlock(ModelWorkspace workspace, ReadOnlySpan<float> parameters, Dataset data, int first, TakeOutputs take)
    {
        var count = Math.Min(BlockExamples, data.Count - first);
        for (var i = 0; i < count; i++) data.FeaturesOf(first + i).CopyTo(workspace.InputOf(i));
        workspace.Forward(parameters, count);
        for (var i = 0; i < count; i++) take(first + i, workspace.OutputsOf(i));
    }

    private delegate void TakeOutputs(int example, ReadOnlySpan<float> outputs);
}
