namespace DemoFl.Learning;

/// <summary>The work that a node asks of a trainer.</summary>
internal enum TrainerCallKind
{
    /// <summary>Train the model on the party's data.</summary>
    Train,

    /// <summary>Measure the means of the columns, before training.</summary>
    Means,

    /// <summary>Measure the variances of the columns, before training.</summary>
    Variances,

    /// <summary>Sum the clipped gradients of a sample of examples, for differential privacy per record.</summary>
    Gradients,

    /// <summary>Evaluate the model of the job that the trainer is training.</summary>
    Validate,

    /// <summary>Evaluate a finished model, and leave the trainer's state as it is.</summary>
    Evaluate,
}
