using DemoFl.Analytics.Disclosure;

namespace DemoFl.Analytics.Migration;

/// <summary>Releases 2 to 4 kept a linked table's disclosure log beside the path that <see cref="File.ResolveLinkTarget"/> gave.</summary>
internal static class MisplacedLogs
{
    /// <summary>The targets that they took for a link, when it was named with its folder and without. None for other paths.</summary>
    /// <param name="path">A full path.</param>
    public static DatasetUse[] Of(string path)
    {
        var link = new FileInfo(path);
        if (link.LinkTarget is not { } target)
        {
            return [];
        }

        return
        [
            new(path, link.ResolveLinkTarget(returnFinalTarget: true)!.FullName),
            new(path, Path.GetFullPath(target, Path.GetPathRoot(path)!)),
        ];
    }
}
