namespace DemoFl.Jobs;

/// <summary>The source location of a setting.</summary>
/// <param name="Source">The file, or the option that sets the value.</param>
/// <param name="Line">The 1-based line; null for a whole file or an option.</param>
internal readonly record struct SettingPlace(string Source, int? Line = null)
{
    /// <summary>Compiler-style location: <c>job.yaml:3</c>.</summary>
    public override string ToString() => Line is null ? Source : $"{Source}:{Line}";
}
