namespace DemoFl.Jobs;

/// <summary>An error in a setting.</summary>
/// <param name="Place">The value's location; null for a conflict between values.</param>
/// <param name="Complaint">The message: cause and fix.</param>
internal readonly record struct SettingError(SettingPlace? Place, string Complaint)
{
    /// <summary>
    /// Formats the error as one line. Control characters are replaced, so quoted input cannot inject line breaks or terminal escapes.
    /// </summary>
    public override string ToString()
    {
        string text = Excerpt.OfMessage(Place is null ? Complaint : $"{Place}: {Complaint}");
        return text.Any(char.IsControl) ? string.Concat(text.Select(c => char.IsControl(c) ? '\uFFFD' : c)) : text;
    }
}
