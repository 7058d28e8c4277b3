using DemoFl.Learning;

namespace DemoFl.Measurements.Bench.Learner;

/// <summary>The CNN of McMahan et al. (2017) on images of 28x28x1, trained in batches of 64.</summary>
internal sealed class CnnSubject : IDisposable
{
    public const int BatchSize = 64;

    /// <summary>Batches in one run of <see cref="Train()"/>.</summary>
    public const int Batches = 3;

    /// <summary>
    /// Multiply-adds for one example, forward: each output value takes as many as its filter or unit has weights. conv1, conv2, fc1, fc2.
    /// </summary>
    private static readonly double[] Forward = [28 * 28 * 32 * 25, 14 * 14 * 64 * 25 * 32, 512 * 3136, 10 * 512];

    private readonly SemaphoreSlim _otherCores = new(Environment.ProcessorCount - 1);
    private readonly LocalTrainer _trainer;
    private readonly float[] _start;
    private readonly float[] _parameters;

    public CnnSubject()
    {
        var data = Datasets.Load($"generated:train={Batches * BatchSize},test=1").Train;
        Model = Models.Parse("cnn", data.Input, data.Classes);
        _trainer = new LocalTrainer(Model, data);
        _start = Model.Initialise(1);
        _parameters = new float[_start.Length];
    }

    /// <summary>
    /// Floating-point operations of the multiplications of one batch, a multiply-add being two, those with zeros among them. The way back takes each twice, for the gradients by the
    /// weights and by the input; nobody needs the gradient by the image.
    /// </summary>
    public static double OperationsPerBatch => 2.0 * BatchSize * ((3 * Forward.Sum()) - Forward[0]);

    /// <summary>Those that <see cref="ProductPasses"/> really does. Of the 70 rows that the second convolution's kernel covers, six are the border's.</summary>
    public static double DenseOperationsPerBatch => 2.0 * BatchSize * ((2 * Forward[0]) + (Forward[1] * 64 / 70) + (3 * (Forward[2] + Forward[3])));

    public Model Model { get; }

    /// <summary>Trains <see cref="Batches"/> batches from the same start, on one core.</summary>
    /// <exception cref="InvalidOperationException">Nothing was learned.</exception>
    public void Train() => Train(processors: null);

    /// <summary>Likewise, on all cores.</summary>
    /// <exception cref="InvalidOperationException">Nothing was learned.</exception>
    public void TrainOnAllCores() => Train(_otherCores);

    public void Dispose() => _otherCores.Dispose();

    private void Train(SemaphoreSlim? processors)
    {
        _start.CopyTo(_parameters, 0);
        _trainer.Train(_parameters, new TrainingSettings(BatchSize: BatchSize, LearningRate: 0.01f), seed: 1, CancellationToken.None, processors: processors);
        if (_parameters.AsSpan().SequenceEqual(_start)) throw new InvalidOperationException("The parameters are as they were.");
    }
}
