using DemoFl.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>Compares the versions with which the sites have computed one result, and those of the analyst's machine.</summary>
internal static class VersionCheck
{
    /// <summary>A warning for each package or interpreter whose first number differs between two sites, or from the analyst's.</summary>
    /// <param name="sites">By the sites' names.</param>
    /// <param name="own">Those with which the functions have run on the sample, as they do in a rehearsal.</param>
    public static IEnumerable<Diagnostic> WarningsFor(IReadOnlyDictionary<string, SiteVersions> sites, SiteVersions own)
    {
        var atSites =
            from site in sites
            from package in site.Value.Packages
            select new Installed(TextTable.Printable(site.Key), package.Key, package.Value);
        var installed = atSites.Concat(own.Packages.Select(package => new Installed("your machine", package.Key, package.Value)));
        var packages = installed.GroupBy(one => one.Package, StringComparer.OrdinalIgnoreCase);
        return packages.Where(package => package.DistinctBy(one => one.Major).Count() > 1).Select(WarningFor);
    }

    private static Diagnostic WarningFor(IGrouping<string, Installed> package)
    {
        var sitesByVersion = package.GroupBy(one => one.Version, one => one.Site);
        var clauses = sitesByVersion.Select(sites => $"{sites.Key} at {string.Join(", ", sites)}");
        return FunctionCodes.VersionsDiffer.Of(
            package.Key,
            $"There are different major versions of {package.Key}: {string.Join("; ", clauses)}. The same code may compute something else "
                + "with each, and the checks on the sample and a rehearsal cover only yours. Install the sites' version, and ask the "
                + "owners to agree on one if theirs differ."
        );
    }

    private sealed record Installed(string Site, string Package, string Version)
    {
        public string Major => Version.Split('.')[0];
    }
}
