using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace DemoFl.JobCode;

internal enum ImageEngine
{
    Podman,
    Docker,
    Apptainer,
    Kubernetes,
}

/// <summary>An image that the owner has installed. The node downloads none.</summary>
/// <param name="Engine">The program that runs it.</param>
/// <param name="Name">Its name in the engine's store, which is empty for an image's ID; for Apptainer, the path of its file.</param>
/// <param name="Sha256">Its digest in hex.</param>
internal sealed record CodeImage(ImageEngine Engine, string Name, string Sha256)
{
    /// <summary>An image may have gigabytes, so each version of its file is read once.</summary>
    private static readonly ConcurrentDictionary<string, bool> Verified = new();

    public string Program => $"{Engine}".ToLowerInvariant();

    /// <summary>The word by which the engine finds exactly this image. All but Apptainer verify the digest themselves.</summary>
    public string Reference =>
        (Engine, Name) switch
        {
            (ImageEngine.Apptainer, _) => Name,
            (_, "") => $"sha256:{Sha256}",
            _ => $"{Name}@sha256:{Sha256}",
        };

    /// <exception cref="CodeException">Apptainer's file is missing, or has another digest.</exception>
    public async Task VerifyAsync(CancellationToken cancellation)
    {
        if (Engine != ImageEngine.Apptainer)
        {
            return;
        }

        if (new FileInfo(Storage.Links.RealPath(Name)) is not { Exists: true } file)
        {
            throw new CodeException(Container.Told, $"there is no image {Name}; put it there, or correct the runtime's image");
        }

        string version = $"{Sha256} {file.Length} {file.LastWriteTimeUtc.Ticks} {file.FullName}";
        if (Verified.ContainsKey(version))
        {
            return;
        }

        await using var content = file.OpenRead();
        string found = Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancellation));
        if (found != Sha256)
        {
            throw new CodeException(Container.Told, $"{Name} has the digest sha256:{found}; restore the image, or pin that digest");
        }

        Verified[version] = true;
    }
}
