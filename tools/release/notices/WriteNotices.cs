// MSBuild compiles this file against .NET Standard 2.0 when the command is published; see notices.targets.
using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Build.Framework;

/// <summary>Writes the copyright, licence and notice files of each restored package that the program contains.</summary>
public sealed class WriteNotices : Microsoft.Build.Utilities.Task
{
    private static readonly Regex LicenseName = new Regex("^(licen[sc]e|copying)", RegexOptions.IgnoreCase);
    private static readonly Regex NoticeName = new Regex("^(third.?party.?)?notice", RegexOptions.IgnoreCase);
    private static readonly string Rule = new string('=', 80);

    /// <summary>Files or folders within restored packages.</summary>
    [Required]
    public string[] BundledPaths { get; set; }

    /// <summary>The file with a line "NAME/VERSION LICENCE" for each package that declares no SPDX licence.</summary>
    [Required]
    public string LicenseList { get; set; }

    [Required]
    public string OutputFile { get; set; }

    public override bool Execute()
    {
        var packages = BundledPaths.Select(ManifestOf).Distinct().Select(Read).OrderBy(p => p.Title, StringComparer.Ordinal).ToList();
        if (Log.HasLoggedErrors)
        {
            return false;
        }

        var text = new StringBuilder("DemoFl is licensed under Apache-2.0. The program contains the following software of others.\n");
        var firstPrinted = new Dictionary<string, string>();
        foreach (var package in packages)
        {
            text.Append($"\n{Rule}\n{package.Title}\nLicence: {package.License}\n{package.Attribution}\n");
            if (package.LicenseFiles.Length == 0)
            {
                text.Append($"\n{WhereTermsAre(package.License, packages)}\n");
            }

            foreach (string file in package.LicenseFiles.Concat(package.NoticeFiles))
            {
                string name = Path.GetFileName(file);
                string content = File.ReadAllText(file).Replace("\r\n", "\n").Trim();
                if (firstPrinted.TryGetValue(content, out string earlier))
                {
                    text.Append($"\n--- {name}: the same as that of {earlier}\n");
                    continue;
                }

                firstPrinted.Add(content, package.Title);
                text.Append($"\n--- {name}\n\n{content}\n");
            }
        }

        File.WriteAllText(OutputFile, text.ToString());
        return true;
    }

    /// <summary>Many packages name a standard licence without including its text.</summary>
    private static string WhereTermsAre(string license, List<Package> packages)
    {
        var withText = packages.FirstOrDefault(p => p.License == license && p.LicenseFiles.Length > 0);
        if (withText != null)
        {
            return $"The terms are printed under {withText.Title}, and apply with this package's copyright.";
        }

        return $"The package has no copy of its terms. The SPDX License List has them under {license}: https://spdx.org/licenses/";
    }

    private static string ManifestOf(string path)
    {
        for (string folder = path; folder != null; folder = Path.GetDirectoryName(folder))
        {
            if (Directory.Exists(folder) && Directory.GetFiles(folder, "*.nuspec").FirstOrDefault() is string manifest)
            {
                return manifest;
            }
        }

        throw new InvalidOperationException($"The licence of {path} is unknown, because it is not part of a restored NuGet package.");
    }

    private Package Read(string manifest)
    {
        var fields = XDocument.Load(manifest).Root.Elements().First(element => element.Name.LocalName == "metadata");
        XElement Field(string name) => fields.Element(fields.Name.Namespace + name);

        string id = Field("id").Value;
        string version = Field("version").Value;
        bool declaresLicense = Field("license")?.Attribute("type")?.Value == "expression";
        string[] attribution = { Field("copyright")?.Value, $"Authors: {Field("authors")?.Value}", Field("projectUrl")?.Value };
        var files = Directory.GetFiles(Path.GetDirectoryName(manifest)).OrderBy(file => file, StringComparer.Ordinal).ToList();
        return new Package
        {
            Title = $"{id} {version}",
            License = declaresLicense ? Field("license").Value : ListedLicense($"{id}/{version}"),
            Attribution = string.Join("\n", attribution.Where(line => !string.IsNullOrWhiteSpace(line))),
            LicenseFiles = files.Where(file => LicenseName.IsMatch(Path.GetFileName(file))).ToArray(),
            NoticeFiles = files.Where(file => NoticeName.IsMatch(Path.GetFileName(file))).ToArray(),
        };
    }

    private string ListedLicense(string package)
    {
        string line = File.ReadLines(LicenseList).FirstOrDefault(listed => listed.StartsWith($"{package} ", StringComparison.Ordinal));
        if (line == null)
        {
            Log.LogError($"The licence of the package {package} is unknown. Read its terms, and add its SPDX licence to {LicenseList}.");
        }

        return line?.Substring(package.Length + 1);
    }

    private sealed class Package
    {
        public string Title { get; set; }
        public string License { get; set; }
        public string Attribution { get; set; }
        public string[] LicenseFiles { get; set; }
        public string[] NoticeFiles { get; set; }
    }
}
