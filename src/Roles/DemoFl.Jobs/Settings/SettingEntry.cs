namespace DemoFl.Jobs;

/// <summary>One <c>key: value</c> of a file, as text.</summary>
/// <param name="Key">As written.</param>
/// <param name="Place">Where.</param>
/// <param name="Texts">The value, or all of a list; null for anything deeper.</param>
/// <param name="IsList">Whether it was written as a list.</param>
/// <param name="Places">Where each text of a list stands.</param>
internal sealed record SettingEntry(
    string Key, SettingPlace Place, IReadOnlyList<string>? Texts, bool IsList, IReadOnlyList<SettingPlace> Places)
{
    /// <summary>The value if it is a map.</summary>
    internal YamlDotNet.RepresentationModel.YamlMappingNode? Map { get; init; }
}
