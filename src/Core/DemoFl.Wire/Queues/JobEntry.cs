namespace DemoFl.V1;

/// <remarks>Two flags of the protocol give the properties that hosts ask for.</remarks>
internal sealed partial class JobEntry
{
    /// <summary>Whether the job is so short that a service runs it between two rounds of another.</summary>
    internal bool RunsBetweenRounds
    {
        get => IsQuery && !IsLong;
        set => IsQuery = value;
    }

    /// <summary>Marks a job whose result is tables, although it does not run between rounds.</summary>
    internal void MarkLongQuery()
    {
        IsQuery = true;
        IsLong = true;
    }

    /// <summary>Whether the result is a model. Otherwise it is tables.</summary>
    internal bool HasModel => !IsQuery;
}
