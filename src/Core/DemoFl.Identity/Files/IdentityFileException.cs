namespace DemoFl.Identity;

/// <summary>
/// A key, certificate, roster or token file cannot be used. The message names the file, what is wrong with it and what to do; it never
/// quotes a secret.
/// </summary>
internal sealed class IdentityFileException : IOException
{
    /// <param name="path">The file.</param>
    /// <param name="complaint">What is wrong and what to do, continuing "The file 'path' ...".</param>
    /// <param name="cause">The underlying error, if any.</param>
    internal IdentityFileException(string path, string complaint, Exception? cause = null)
        : base($"The file '{path}' {complaint}", cause) { }
}
