using DemoFl.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>Compares the versions with which the sites have computed one result.</summary>
internal static class VersionCheck
{
    /// <summary>A warning for each package or interpreter whose first number differs between two sites.</summary>
    public static IEnumerable<Diagnostic> WarningsFor(IReadOnlyDictionary<string, SiteVersions> sites)
    {
        var installed =
            from site in sites
            from package in site.Value.Packages
            select new Installed(TextTable.Printable(site.Key), package.Key, package.Value);
        var packages = installed.GroupBy(one => one.Package, StringComparer.OrdinalIgnoreCase);
        return packages.Where(package => package.DistinctBy(one => one.Major).Count() > 1).Select(WarningFor);
    }

    private static Diagnostic WarningFor(IGrouping<string, Installed> package)
    {
        var sitesByVersion = package.GroupBy(one => one.Version, one => one.Site);
        var clauses = sitesByVersion.Select(sites => $"{sites.Key} at {string.Join(", ", sites)}");
        return FunctionCodes.VersionsDiffer.Of(
            package.Key,
            $"The sites have different major versions of {package.Key}: {string.Join("; ", clauses)}. The same code may compute something "
                + "else with each. Ask the owners to install the same one, or rehearse with each version and compare the results."
        );
    }

    private sealed record Installed(string Site, string Package, string Version)
    {
        public string Major => Version.Split('.')[0];
    }
}
