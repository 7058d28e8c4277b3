using System.Globalization;
using System.Text.RegularExpressions;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Validations with few events, and what their owners and readers are shown.</summary>
public sealed partial class ValidationLimitTests : InMemoryFolderTests
{
    private const string Schema = """
        {"fields": [{"name": "patient", "type": "string"}, {"name": "x", "type": "number"}, {"name": "time", "type": "number"},
          {"name": "fell", "type": "boolean"}]}
        """;

    /// <summary>A tenth in the middle has six events, which its neighbours without any do not hide.</summary>
    [Fact]
    public async Task CrossValidate_ByPatient_ShowsNoGroupWithFewEvents()
    {
        var sites = SitesWith((_, i) => i is 108 or 111 || (i >= 180 && i % 3 > 0));

        var result = await sites.AskAsync("validate | formula=fell ~ x + cluster(patient) | folds=2 | level=audited");

        Assert.DoesNotContain(result.Column("calibration", "events"), events => events is > 0 and < 10);
    }

    [Fact]
    public async Task Validate_SurvivalWithAllEventsAtOneSite_IsRefused() =>
        Assert.Contains(
            "all events are at one site",
            await SitesWith((site, i) => site == 0 && i % 3 == 0)
                .RefusalAsync("validate | score=x / 100 | outcome=Surv(time, fell) | level=audited"),
            StringComparison.Ordinal
        );

    /// <summary>The curve of one group is the diagonal, whatever the AUC.</summary>
    [Fact]
    public async Task Validate_TooFewEventsForTwoGroups_HasNoCurve()
    {
        var result = await SitesWith((_, i) => i % 40 == 39).AskAsync("validate | score=x / 999 | outcome=fell | level=audited");

        Assert.Single(result.Column("calibration", "n"));
        Assert.Empty(result.Figure);
        Assert.Contains(result.Notes, note => note.Contains("so there is no figure", StringComparison.Ordinal));
    }

    [Fact]
    public void Plot_OfProbabilitiesAlone_IsCentredAndBeginsAtZero()
    {
        string figure = ValidationPlot.Of([new("", [], [(0, 0), (0.5, 0.4), (0.9, 0.8)])], ("x", "y"));

        double[][] lines = [.. Points().Matches(figure).Select(match => Array.ConvertAll(match.Value.Split(',', ' '), Number))];
        double[] axis = lines[0],
            curve = lines.Single(line => line.Length == 6);
        Assert.Equal(SvgCanvas.Width, axis[0] + axis[2]);
        Assert.Equal(axis[..2], curve[..2]);

        static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
    }

    [Fact]
    public async Task Request_OfValidations_HasTheirKeysAndSaysWhatWasNotTested()
    {
        var sites = new PlannedSites(Folder);
        var fit = await sites.Hospitals.AskAsync("regression | formula=y ~ age | level=audited");
        string plan = $$"""
            sites: [north, east, south, west]
            fitted: '{{Folder.Write("fitted.json", fit.Model)}}'
            questions:
              external: {task: validate}
              written: {task: validate, score: age, score-type: link, outcome: y}
            """;

        await sites.RefusalAsync(plan);

        string details = string.Join('\n', sites.Request(plan, 0).Details);
        Assert.Contains("; score-type link;", details, StringComparison.Ordinal);
        Assert.Contains("supplies a fitted model, which your node cannot test", details, StringComparison.Ordinal);
        Assert.Equal(Privacy.Risk.Medium, sites.Request(plan, 0).Summary!.Worst.Risk);
    }

    /// <summary>A plan's questions have the same text if they differ only in their sites or family.</summary>
    [Fact]
    public void AppendTo_TheSameTextWithOtherFigures_KeepsBoth()
    {
        foreach (double pooled in (double[])[0.7, 0.8, 0.8])
        {
            new OwnValidation("run", "validate x", 100, [new OwnFigure("AUC", 0.75, null, null, pooled)]).AppendTo(Folder["t.book"]);
        }

        Assert.Equal([0.7, 0.8], OwnValidation.Read(Folder["t.book"]).Select(entry => entry.Figures[0].Pooled));
    }

    [GeneratedRegex("(?<=points=\")[^\"]+")]
    private static partial Regex Points();

    /// <summary>Three sites of 200 patients, each with one row.</summary>
    private Hospitals SitesWith(Func<int, int, bool> fell)
    {
        string[] Table(int site) =>
            ["patient,x,time,fell", .. Enumerable.Range(0, 200).Select(i => $"p{i},{i},{1 + (i * 7 % 50)},{fell(site, i)}")];
        return new Hospitals(Folder, Schema, [Table(0), Table(1), Table(2)]) { KeepsBooks = false };
    }
}
