using System.Text.RegularExpressions;

namespace DemoFl.Learning;

/// <summary>
/// The four IDX files of an image dataset, matched case-insensitively under their common names: <c>train-images-idx3-ubyte</c>,
/// <c>train-images.idx3-ubyte.gz</c>, <c>emnist-letters-train-images-idx3-ubyte</c>.
/// </summary>
internal sealed partial record IdxFiles(string TrainImages, string TrainLabels, string TestImages, string TestLabels)
{
    // torchvision puts them into MNIST/raw; archives add a folder of their own.
    private const int MaxDepth = 3;
    private const int MaxNamesShown = 10;

    // Names the dataset in the directory itself, without a file prefix.
    private const string Here = ".";

    private static readonly string[] Names =
    [
        "train-images-idx3-ubyte",
        "train-labels-idx1-ubyte",
        "t10k-images-idx3-ubyte",
        "t10k-labels-idx1-ubyte",
    ];

    /// <summary>
    /// Finds the files in a directory or its subdirectories. Among several datasets, <paramref name="set"/> selects by folder, file prefix
    /// or both, as in <c>EMNIST/raw/emnist-letters</c>.
    /// </summary>
    /// <exception cref="FileNotFoundException">A file is missing.</exception>
    /// <exception cref="InvalidDataException">There are several sets, or none of that name.</exception>
    public static IdxFiles Find(string directory, string? set = null)
    {
        var sets = set is null ? SetsIn(directory, 0) : [];
        if (!sets.Any(IsComplete))
            sets = SetsIn(directory, MaxDepth);
        var complete = sets.Where(IsComplete).ToArray();
        if (complete.Length == 0)
            throw Missing(directory, sets);

        string wanted = set?.Trim('/') ?? Here;
        var chosen = Array.Find(complete, found => NameOf(found).Equals(wanted, StringComparison.OrdinalIgnoreCase));
        if (set is null && complete.Length == 1)
            chosen ??= complete[0];
        if (chosen is not null)
            return new IdxFiles(PathOf(chosen, 0)!, PathOf(chosen, 1)!, PathOf(chosen, 2)!, PathOf(chosen, 3)!);

        var names =
            string.Join(", ", complete.Take(MaxNamesShown).Select(NameOf))
            + (complete.Length > MaxNamesShown ? $" and {complete.Length - MaxNamesShown} more" : "");
        throw set is null
            ? new InvalidDataException($"{directory}: there are the sets {names}; say which by set={NameOf(complete[0])}.")
            : new InvalidDataException($"{directory}: there is no set '{set}'; there are {names}.");
    }

    /// <summary>Groups files by dataset, sorted by name. Within a dataset, the plainest file name comes first.</summary>
    private static IGrouping<string, Found>[] SetsIn(string directory, int depth)
    {
        if (!Directory.Exists(directory))
            return [];
        var options = new EnumerationOptions
        {
            RecurseSubdirectories = depth > 0,
            MaxRecursionDepth = depth,
            IgnoreInaccessible = true,
        };
        var paths = Directory.EnumerateFiles(directory, "*", options);
        var files = paths.Select(path => Parse(directory, path)).OfType<Found>();
        var plainestFirst = files
            .OrderBy(file => file.Path, StringComparer.OrdinalIgnoreCase)
            .ThenByDescending(file => file.Path, StringComparer.Ordinal);
        var sets = plainestFirst.GroupBy(file => file.Set, StringComparer.OrdinalIgnoreCase);
        return [.. sets.OrderBy(found => found.Key, StringComparer.OrdinalIgnoreCase)];
    }

    private static Found? Parse(string directory, string path)
    {
        var name = FileName().Match(Path.GetFileName(path));
        if (!name.Success)
            return null;
        var part = name.Groups["part"].Value.Equals("train", StringComparison.OrdinalIgnoreCase) ? 0 : 2;
        var kind = name.Groups["kind"].Value.Equals("images", StringComparison.OrdinalIgnoreCase) ? 0 : 1;
        var folder = Path.GetDirectoryName(path)!;

        // Some tools extract each file into a folder of the same name.
        if (folder.Length > directory.Length && FileName().IsMatch(Path.GetFileName(folder)))
            folder = Path.GetDirectoryName(folder)!;
        var within = Path.GetRelativePath(directory, folder).Replace(Path.DirectorySeparatorChar, '/');
        string[] set =
        [
            .. within == Here ? [] : (string[])[within],
            .. name.Groups["set"].Length > 0 ? (string[])[name.Groups["set"].Value] : [],
        ];
        return new Found(string.Join('/', set), part + kind, path);
    }

    private static bool IsComplete(IGrouping<string, Found> set) => set.DistinctBy(file => file.Index).Count() == Names.Length;

    private static string? PathOf(IGrouping<string, Found> set, int index) => set.FirstOrDefault(file => file.Index == index)?.Path;

    private static string NameOf(IGrouping<string, Found> set) => set.Key.Length == 0 ? Here : set.Key;

    /// <summary>Reports the first missing file of the most complete dataset.</summary>
    private static FileNotFoundException Missing(string directory, IGrouping<string, Found>[] sets)
    {
        var most = sets.MaxBy(set => set.DistinctBy(file => file.Index).Count());
        var name = most is null ? Names[0] : Names.Where((_, index) => PathOf(most, index) is null).First();
        var location = most is null ? directory : Path.GetDirectoryName(most.First().Path);
        return new FileNotFoundException(
            $"{location} has neither {name} nor {name}.gz; fetch the set with `demofl data get mnist` or name its directory."
        );
    }

    [GeneratedRegex(
        @"^((?<set>[^.].*)[-_. ])?(?<part>train|t10k|test)[-_. ]?(?<kind>images|labels)[-_. ]idx[0-9]([-_. ][a-z]+)?(\.gz)?$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
    )]
    private static partial Regex FileName();

    /// <summary>A dataset file and its index in <see cref="Names"/>.</summary>
    private sealed record Found(string Set, int Index, string Path);
}
