namespace DemoFl.Learning;

/// <summary>
/// What a trainer writes in while it trains. The parties of a process that train one model one after the other do so in the same memory: as many are
/// kept as were ever in use at once, and only for the model that was trained last.
/// </summary>
internal sealed class TrainingMemory
{
    private static readonly Stack<TrainingMemory> Idle = new();

    private readonly Model _model;
    private AlignedBuffer? _velocity;

    private TrainingMemory(Model model, int examples)
    {
        _model = model;
        Parameters = new AlignedBuffer(model.Layout.Length);
        Gradient = new AlignedBuffer(model.Layout.Length);
        Workspace = new ModelWorkspace(model, examples, training: true);
    }

    public AlignedBuffer Parameters { get; }

    public AlignedBuffer Gradient { get; }

    /// <summary>For momentum alone; of the last one who needed it.</summary>
    public Span<float> Velocity => (_velocity ??= new AlignedBuffer(_model.Layout.Length)).Span;

    public ModelWorkspace Workspace { get; }

    /// <summary>Memory for passes over up to this many examples, with anything in it.</summary>
    public static TrainingMemory Take(Model model, int examples)
    {
        lock (Idle)
        {
            while (Idle.TryPop(out var memory))
            {
                if (memory._model.IsLike(model) && memory.Workspace.MaxExamples >= examples) return memory;
            }
        }

        return new TrainingMemory(model, examples);
    }

    /// <summary>Leaves it to the next one.</summary>
    public void PutBack()
    {
        lock (Idle) Idle.Push(this);
    }
}
