namespace DemoFl.Privacy;

/// <summary>How closely a request's answers can describe single persons.</summary>
internal enum Risk
{
    /// <summary>The node has not tested it.</summary>
    Unrated,
    Low,
    Medium,
    High,
}

/// <summary>Something that an owner should know before deciding.</summary>
/// <param name="Risk">Its rank.</param>
/// <param name="Text">Plain sentences.</param>
/// <param name="Advice">The owner's options.</param>
internal sealed record RequestFinding(Risk Risk, string Text, string Advice);
