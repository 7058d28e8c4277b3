namespace DemoFl.Jobs;

/// <summary>A settings file or override is invalid. The message has one line per error.</summary>
/// <param name="errors">All errors found.</param>
/// <param name="cause">The underlying parser exception, if any.</param>
internal sealed class SettingsException(IReadOnlyList<SettingError> errors, Exception? cause = null)
    : FormatException(Excerpt.OfMessage(string.Join(Environment.NewLine, errors)), cause)
{
    /// <summary>A single error without a location.</summary>
    public SettingsException(string complaint)
        : this([new SettingError(null, complaint)]) { }

    /// <summary>All errors, in file order.</summary>
    public IReadOnlyList<SettingError> Errors { get; } = errors;
}
