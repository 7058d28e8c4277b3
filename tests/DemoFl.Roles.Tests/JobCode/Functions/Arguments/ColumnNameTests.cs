using System.Text.Json;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode.Tests;

/// <summary>A column's name is an argument if it is plain in the functions' language, or if the site's owner has written it.</summary>
public sealed class ColumnNameTests : FolderTests
{
    private const string Header = "sample.yr,blood pressure,Temperature (°C),größe,RR,flc_grp,outcome";
    private const string Mapping = """{"fields": {"pressure [mmHg]": {"column": "RR"}}}""";

    [Theory]
    [InlineData("sample.yr", true, true)]
    [InlineData("blood pressure", true, true)]
    [InlineData("Temperature (°C)", true, true)]
    [InlineData("größe", true, true)]
    [InlineData("pressure [mmHg]", true, true)]
    [InlineData("flc.grp", true, false)]
    [InlineData("system(\"id\")", false, false)]
    [InlineData("größe (quit())", false, false)]
    public void Apply_Column_PassesIfPlainOrTheOwners(string name, bool passesInR, bool passesInPython)
    {
        Assert.Equal(passesInR, Applied(ParameterKind.Column, name, name, isForR: true) == name);
        Assert.Equal(passesInPython, Applied(ParameterKind.Column, name, name, isForR: false) == name);
    }

    [Theory]
    [InlineData("sample.yr", "~ log(sample.yr)", true, true)]
    [InlineData("sample.yr", "~ log(sample.yr)", false, false)]
    [InlineData("sample.yr", "~ Q(\"sample.yr\")", false, true)]
    [InlineData("größe", "~ größe", false, true)]
    [InlineData("Temperature (°C)", "~ poly(`Temperature (°C)`, 2, raw = TRUE)", true, true)]
    [InlineData("blood pressure", "~ `blood pressure`(1)", true, false)]
    [InlineData("quit()", "~ `quit()`", true, false)]
    public void Apply_Formula_TakesAColumnAsItsLanguageWritesIt(string name, string formula, bool isForR, bool passes) =>
        Assert.Equal(passes ? formula : null, Applied(ParameterKind.Formula, name, formula, isForR));

    /// <summary>The text that the function gets; null if it is refused. The owner's label stands for any target.</summary>
    private string? Applied(ParameterKind kind, string column, string argument, bool isForR)
    {
        string target = column.Contains("system", StringComparison.Ordinal) ? column : "outcome";
        var fields = new[] { column, target, "pressure [mmHg]" }.Distinct().Select(name => new { name, type = "number" });
        var table = new TableHandover(JsonSerializer.Serialize(new { fields, target }), null, null, null, []);
        string spec = $"{Folder.Write("t.csv", $"{Header}\n1,2,3,4,5,6,7\n")},label=outcome,mapping={Folder.Write("m.json", Mapping)}";
        var rules = new ArgumentRules([new FunctionRules("f", [new ParameterRule("x", kind)])]);
        var check = new ArgumentCheck(rules, table, isForR, () => table.OwnersColumns(Datasets.TableOf(spec, DatasetLimits.None)));
        try
        {
            return check.Apply("f", new MapValue { ["x"] = new TextValue(argument) }).Text("x");
        }
        catch (CallFaultException)
        {
            return null;
        }
    }
}
