namespace DemoFl.Identity;

/// <summary>A line of the operator's token file.</summary>
/// <param name="Hash">The token's SHA-256.</param>
/// <param name="Until">Whoever has not used it by then cannot any more; null for no end, as files had it before tokens had ends.</param>
internal sealed record ListedToken(byte[] Hash, DateTimeOffset? Until)
{
    /// <summary>How the end is written.</summary>
    public const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss'Z'";
}
