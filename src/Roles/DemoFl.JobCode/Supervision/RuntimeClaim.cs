namespace DemoFl.JobCode;

/// <summary>
/// Marks the containers and allocations with a node's label as in use. A second process of that node, which an owner may start by mistake,
/// must not take them for leftovers.
/// </summary>
internal static class RuntimeClaim
{
    /// <summary>Removes the leftovers, unless another process has the claim.</summary>
    /// <returns>The claim, which lasts until its disposal or the end of this process; null if none is held.</returns>
    public static async Task<IDisposable?> TakeAsync(IReadOnlyList<CodeSettings> runtimes, string state)
    {
        if (runtimes.FirstOrDefault(runtime => runtime.Image is not null || runtime.Slurm is not null) is not { Label: var label })
        {
            return null;
        }

        string path = Path.Combine(Directory.CreateDirectory(state).FullName, $"runtimes-{label}.lock");
        FileStream claim;
        try
        {
            claim = File.Open(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException) when (File.Exists(path))
        {
            return null;
        }

        try
        {
            await CodeRuntimes.RemoveLeftoversAsync(runtimes);
            return claim;
        }
        catch
        {
            await claim.DisposeAsync();
            throw;
        }
    }
}
