namespace DemoFl.V1;

/// <remarks>The protocol has one flag for both properties, which all queries share.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class JobEntry
{
    /// <summary>Whether the job is so short that a service runs it between two rounds of another.</summary>
    internal bool RunsBetweenRounds
    {
        get => IsQuery;
        set => IsQuery = value;
    }

    /// <summary>Whether the result is a model. Otherwise it is tables.</summary>
    internal bool HasModel => !IsQuery;
}
