namespace DemoFl.Market;

/// <summary>Files that only their owner may read.</summary>
internal static class SecretFile
{
    public const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <exception cref="InvalidDataException">Others can read or change it, or it is too long.</exception>
    public static string Read(string path, int mostBytes)
    {
        if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & ~Mode & ~UnixFileMode.UserExecute) != 0)
        {
            throw new InvalidDataException($"{path} holds a secret that other users can read or change. Run: chmod 600 '{path}'");
        }

        return new FileInfo(path).Length <= mostBytes
            ? File.ReadAllText(path)
            : throw new InvalidDataException($"{path} is too long. Is it the right file?");
    }
}
