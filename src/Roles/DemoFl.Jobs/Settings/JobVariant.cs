namespace DemoFl.Jobs;

/// <summary>A variant of a job, such as SOFL or trees with an epsilon, and the defaults that it gives other keys.</summary>
/// <param name="Label">Its short name in the reference.</param>
/// <param name="Condition">When it holds, in words that follow "with".</param>
/// <param name="Holds">Whether a job with these canonical texts is of this variant.</param>
/// <param name="Settings">The defaults as <c>key=value</c>, separated by spaces.</param>
internal sealed record JobVariant(string Label, string Condition, Func<IReadOnlyDictionary<string, string>, bool> Holds, string Settings)
{
    public IReadOnlyDictionary<string, string> Defaults { get; } =
        Settings.Split(' ').Select(s => s.Split('=')).ToDictionary(p => p[0], p => p[1]);

    /// <summary>The variant in which a key has a value.</summary>
    public static JobVariant Of(string key, string value, string settings) =>
        new(value, $"{key} {value}", texts => texts.GetValueOrDefault(key) == value, settings);

    /// <summary>The narrower variant in which, in addition, these keys have these values.</summary>
    public JobVariant And((string Key, string Value)[] others, string settings)
    {
        var labels = others.Select(other => other.Value).Prepend(Label);
        var conditions = others.Select(other => $"{other.Key} {other.Value}").Prepend(Condition);
        return new JobVariant(string.Join(", ", labels), string.Join(" and ", conditions), HoldsToo, settings);

        bool HoldsToo(IReadOnlyDictionary<string, string> texts) =>
            Holds(texts) && others.All(other => texts.GetValueOrDefault(other.Key) == other.Value);
    }
}
