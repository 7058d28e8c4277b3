using DemoFl.Hosting.Drivers;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;
using DemoFl.Sites;

namespace DemoFl.JobCode.Tests;

public sealed class ArgumentCheckTests
{
    private const string Schema = """{"fields": [{"name": "age", "type": "number"}, {"name": "system", "type": "number"}]}""";

    private static readonly ParameterRule Formula = new("x", ParameterKind.Formula);
    private static readonly ParameterRule Numbers = new("x", ParameterKind.Numbers);

    [Theory]
    [InlineData("~age<-1", "~ age < -1")]
    [InlineData("age~I( system=='a' )\n+(1|age)", "age ~ I(system == \"a\") + (1 | age)")]
    [InlineData("~bs(age,knots=[1,2])", "~ bs(age, knots = [1, 2])")]
    public void Apply_Formula_PassesTheNodesRendering(string text, string rendering) =>
        Assert.Equal(rendering, Apply(Formula, new TextValue(text)).Text("x"));

    [Theory]
    [InlineData("~ 0 + I({ first <- seq_along(age) == 1; age * first })", "at '{'")]
    [InlineData("~ system(\"id\")", "system() is not allowed")]
    [InlineData("~ C(age, \"system\")", "expected Treatment")]
    [InlineData("~ C(contr = \"system\")", "'contr' is not allowed")]
    [InlineData("~ I(age * c(1, 0, 0))", "c() is not allowed")]
    [InlineData("~ I(age * as.numeric(cut(breaks = age, c(0, 0, 1))))", "first argument of cut()")]
    [InlineData("~ I(ifelse(TRUE, age, 0))", "first argument of ifelse()")]
    [InlineData("~ I(age * as.numeric(poly(0.001, 9, raw = TRUE)))", "first argument of poly()")]
    [InlineData("~ I(ifelse(as.numeric(1, age), age, 0))", "first argument of ifelse()")]
    [InlineData("~ I(ifelse(as.numeric(df = age, 1), age, 0))", "first argument of ifelse()")]
    [InlineData("~ I(age * (1:9 == 1))", "range of numbers")]
    [InlineData("~ I(age %in% c(2, 1)^age)", "another operator")]
    [InlineData("(\"id\") ~ age", "begin with a bracket")]
    [InlineData("~ weight", "'weight' is no column")]
    [InlineData("~ I(1 < age < 2)", "between two comparisons")]
    public void Apply_FormulaOutsideTheGrammar_IsRefusedWithItsCause(string text, string cause) =>
        Assert.Contains(cause, Refusal(Formula, new TextValue(text)), StringComparison.Ordinal);

    [Fact]
    public void Apply_FormulaBeyondTheLimits_IsRefused()
    {
        Assert.Contains("nested", Refusal(Formula, new TextValue($"~{new string('(', 1_000)}")), StringComparison.Ordinal);
        Assert.Contains("at most", Refusal(Formula, new TextValue($"~ age{new string(' ', 2_000)}")), StringComparison.Ordinal);
    }

    [Fact]
    public void Apply_SeveralFormulasThatRWouldPasteTogether_AreRefused() =>
        Assert.Contains("not one text", Refusal(Formula, Vector("age ~ system", "~ age")), StringComparison.Ordinal);

    [Fact]
    public void Apply_Numbers_MeetTheirRangeShapeOrValues()
    {
        var bounded = Numbers with { Min = 0, Max = 1, Shape = [ParameterRule.AnyLength] };
        Apply(bounded, Vector(0.0, 1.0));
        Apply(bounded, ArrayValue.Of(1));
        CallValue?[] unfit = [Vector(1.5), Vector(-1L), Vector(double.NaN), new ArrayValue(new double[1], [1, 1]), new ListValue([]), null];
        Assert.All(unfit, value => Refusal(bounded, value));
        Refusal(Numbers with { Shape = [2] }, Vector(1.0, 2.0, 3.0));
        Refusal(Numbers with { Max = 0 }, Vector(true));

        var choice = new ParameterRule("x", ParameterKind.Choice) { Values = [0, 1] };
        Apply(choice, ArrayValue.Of(1));
        Assert.All([ArrayValue.Of(2), Vector(0.0, 1.0), null], value => Refusal(choice, value));
        Refusal(new ParameterRule("x", ParameterKind.Column), ArrayValue.Of(1));
        Refusal(new ParameterRule("x", ParameterKind.Name) { Pattern = "G[0-9]|H" }, Vector("G1", "G1x"));
        Assert.Contains("no declared parameter 'x'", Refusal(Numbers with { Name = "y" }, ArrayValue.Of(1)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"name":"x"}""")]
    [InlineData("null")]
    [InlineData("""{"name":"x","kind":99}""")]
    [InlineData("""{"name":"x: numbers; y","kind":"Unchecked"}""")]
    [InlineData("""{"name":"x","kind":"Formula","max":1}""")]
    [InlineData("""{"name":"x","kind":"Choice","texts":[null]}""")]
    [InlineData("""{"name":"x","kind":"Name","pattern":"a)|(b"}""")]
    [InlineData("""{"name":"x","kind":"Numbers"},{"name":"x","kind":"Unchecked"}""")]
    public void Find_InvalidDeclarations_AreRefusedByServerAndNode(string parameters)
    {
        string rules = $$"""{"functions":[{"name":"f","parameters":[{{parameters}}]}]}""";
        Assert.Throws<SettingsException>(() => JobFile.Read(null, ["task=functions", $"argument-rules={rules}"]));
        Assert.Null(FunctionsRequest.Find($"{JobOf().Description.Plan[..^1]},\"rules\":{rules}}}"));
    }

    [Fact]
    public void Make_OnlyAJobWithDeclarations_HasThemInItsTerms()
    {
        Relay.Job[] jobs = [JobOf(), JobOf(Formula), JobOf(Formula, new ParameterRule("y", ParameterKind.Unchecked))];

        Assert.DoesNotMatch("(?i)rules|checked", jobs[0].Description.Plan);
        Assert.Equal([false, true, false], jobs.Select(job => FunctionsRequest.Find(job.Description.Plan)!.HasOnlyCheckedArguments));
    }

    [Theory]
    [InlineData("@demofl.summed\ndef f(table, a: Dict[str, int], b='x,)', *, c=(1, 2)):  # @summed\n  pass\ndef g(t, z): 0", "f(a, b, c)")]
    [InlineData("@released(max_rows=1)\n@cache\ndef f(\n  table,\n  **more,\n): pass", "f(**more)")]
    [InlineData("def g(table, a): pass\nf = demofl.summed(g)", "f(a)")]
    [InlineData("f <- demofl::summed(by_site = c(\"a\", \"b\"), function(table, a = c(1, 2), ...) { 1 })", "f(a, ...)")]
    [InlineData("g <- \\(table, a) 1\nf.x = released(g, 5)", "f.x(a)")]
    [InlineData("f <- summed(make(3))", "f, whose parameters your node cannot find")]
    public void SignaturesIn_Source_NamesTheMarkedFunctionsParameters(string source, string signature) =>
        Assert.Equal([signature], MarkedSource.SignaturesIn(source));

    private static Relay.Job JobOf(params ParameterRule[] declared)
    {
        var mark = new MarkedFunction("f", IsReleased: false, 0) { Parameters = declared, HasDeclarations = declared is not [] };
        return JobFactory.Make(DrivenRules.Apply(JobFile.Read(null, ["task=functions"]), [mark]));
    }

    private static ArrayValue Vector<T>(params T[] elements) => ArrayValue.Vector(elements);

    private static string Refusal(ParameterRule rule, CallValue? value) =>
        Assert.Throws<CallFaultException>(() => Apply(rule, value)).Detail;

    private static MapValue Apply(ParameterRule rule, CallValue? value)
    {
        var check = new ArgumentCheck(new ArgumentRules([new FunctionRules("f", [rule])]), new TableHandover(Schema, null, null, null, []));
        return check.Apply("f", new MapValue { ["x"] = value });
    }
}
