using DemoFl.Functions;
using DemoFl.Hosting.Drivers;
using DemoFl.JobCode;
using DemoFl.Storage;

namespace DemoFl.Hosting.Tests.Drivers;

public sealed class SiteVersionsTests : FolderTests
{
    [Fact]
    public void Parse_WordsOfASite_KeepsOnlyFewPlainOnes()
    {
        string odd = $"torch 2.6.0+cpu,=cmd 1,a <b>,b \u001b[2J,c 1 2,torch 9,d {new string('9', 41)},e,Python 3.12.4";
        string many = string.Join(',', Enumerable.Range(0, 99).Select(number => $"p{number} 1"));

        Assert.Equal("torch 2.6.0+cpu,Python 3.12.4", $"{SiteVersions.Parse(odd)}");
        Assert.Equal(SiteVersions.MaxPackages, SiteVersions.Parse(many).Packages.Count);
    }

    [Fact]
    public void WarningsFor_UnlikeVersions_NamesOnlyMajorDifferences()
    {
        var sites = new Dictionary<string, SiteVersions>
        {
            ["east"] = SiteVersions.Parse("Python 3.9.1,pandas 3.0.1"),
            ["north"] = SiteVersions.Parse("Python 3.12.4,pandas 3.0.1,renal 1.4"),
            ["south"] = SiteVersions.Parse("Python 3.12.4,pandas 2.3.3"),
        };

        var warning = Assert.Single(VersionCheck.WarningsFor(sites, SiteVersions.None));

        Assert.Equal("versions-differ", warning.Code);
        Assert.Contains("of pandas: 3.0.1 at east, north; 2.3.3 at south.", warning.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void WarningsFor_AnalystWithAnotherMajorVersionThanAllSites_SaysSo()
    {
        var alike = SiteVersions.Parse("Python 3.12.4,pandas 3.0.1");
        var sites = new Dictionary<string, SiteVersions> { ["east"] = alike, ["north"] = alike };

        var warning = Assert.Single(VersionCheck.WarningsFor(sites, SiteVersions.Parse("Python 3.9.1,pandas 2.3.3,renal 1.4")));

        Assert.Contains("of pandas: 3.0.1 at east, north; 2.3.3 at your machine.", warning.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        "sites.py",
        "import os.path, scipy.stats as st\ndef f():\n    from sklearn.svm import SVC\nfrom . import own",
        "numpy os scipy sklearn"
    )]
    [InlineData("sites.R", "library(survival)\nf <- function() data.table::setDT(requireNamespace('lme4'))", "survival data.table lme4")]
    public void In_Source_FindsItsPackages(string file, string source, string expected)
    {
        Folder.Write(file, source);

        Assert.Equal(expected, string.Join(' ', UsedPackages.In(CodeArchive.Load(Folder.Path), hasTable: false)));
    }
}
