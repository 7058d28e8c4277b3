namespace DemoFl.Jobs;

/// <summary>A conditional default, which applies when another key has a given value.</summary>
/// <param name="Key">The controlling key.</param>
/// <param name="Value">Its value; null for any above 0.</param>
/// <param name="Default">The default under that condition.</param>
internal sealed record ConditionalDefault(string Key, string? Value, string Default)
{
    /// <summary>Stands for every task that is a query.</summary>
    public const string Query = "query";

    /// <summary>One-word label of the condition.</summary>
    public string Label => Value ?? Key;

    /// <summary>Human-readable condition.</summary>
    public string Condition =>
        Value is null ? $"{Key} above 0"
        : Value == Query ? "a query task"
        : $"{Key} {Value}";

    /// <summary>Whether this value of the controlling key meets the condition.</summary>
    public bool Holds(string? text) =>
        Value is null ? PrivateJob.IsSet(text)
        : Value == Query ? TaskRegistry.Find(text) is QueryTask
        : text == Value;
}
