namespace DemoFl.Hosting.Runs;

/// <summary>The folder of a run without <c>--folder</c>: runs/JOB, then runs/JOB~2, runs/JOB~3 and so on.</summary>
/// <param name="first">The full path of runs/JOB.</param>
internal sealed class DefaultFolder(string first) : IDisposable
{
    private FileStream? _claim;

    private string Parent => Path.GetDirectoryName(first)!;

    /// <summary>The first folder that holds no run. A claim keeps it from runs that start at the same time, until disposal.</summary>
    public string Next(bool claims)
    {
        string folder = first;
        for (int number = 2; RunPlace.HoldsRun(folder) || (claims && IsClaimedByAnother(folder)); number++)
        {
            folder = $"{first}~{number}";
        }

        return folder;
    }

    /// <summary>The folder whose run began last, or the first if there is no run. The number of a deleted run is used again.</summary>
    public string Newest()
    {
        string[] folders = Directory.Exists(Parent) ? Directory.GetDirectories(Parent) : [];
        var runs = folders.Where(folder => NumberOf(folder) > 0 && RunPlace.HoldsRun(folder));
        return runs.OrderBy(JobRecord.BeganAt).ThenBy(NumberOf).LastOrDefault(first);
    }

    public void Dispose() => _claim?.Dispose();

    /// <summary>Claims the folder if it is free. A place that cannot be written is left for <see cref="RunCheck"/> to report.</summary>
    private bool IsClaimedByAnother(string folder)
    {
        try
        {
            Directory.CreateDirectory(Parent);
            string path = Path.Combine(Parent, $".{Path.GetFileName(folder)}.lock");
            _claim = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, 1, FileOptions.DeleteOnClose);
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e is IOException failure && MachineFailure.IsLocked(failure);
        }
    }

    /// <summary>0 for another job's folder.</summary>
    private int NumberOf(string folder)
    {
        if (folder == first)
        {
            return 1;
        }

        return int.TryParse(folder.Split('~')[^1], out int number) && folder == $"{first}~{number}" ? number : 0;
    }
}
