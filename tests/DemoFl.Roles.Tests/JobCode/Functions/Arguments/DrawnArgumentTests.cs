using System.Text.Json;
using System.Text.RegularExpressions;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode.Tests;

/// <summary>Offers 2,000 drawn texts to every kind of declaration. Each is also the name of a column and of a category.</summary>
public sealed class DrawnArgumentTests(ITestOutputHelper output) : FolderTests
{
    private const string Choice = "a-b";
    private const string Calls = @"I|log|offset|np\.sqrt|relevel|factor|poly|splines::ns|Surv|Treatment";

    /// <summary>R's own parser must find only these calls, and no function that is itself computed.</summary>
    private const string RCheck = """
        allowed <- c("~", "+", "-", "*", "/", "^", ":", "(", "<", ">", ">=", "==", "!=", "!", "%in%", "c", "C", "I", "log", "offset",
                     "np.sqrt", "relevel", "factor", "poly", "splines::ns", "Surv", "Treatment")
        calls_in <- function(x) if (is.call(x)) c(deparse(x[[1]]), unlist(lapply(as.list(x)[-1], calls_in)))
        formulas <- lapply(readLines(commandArgs(TRUE)), str2lang)
        stopifnot(vapply(formulas, function(x) identical(x[[1]], quote(`~`)), NA))
        cat(length(formulas), setdiff(unlist(lapply(formulas, calls_in)), allowed))
        """;

    private static readonly ParameterRule[] Parameters =
    [
        new("numbers", ParameterKind.Numbers),
        new("choice", ParameterKind.Choice) { Texts = [Choice] },
        new("column", ParameterKind.Column),
        new("category", ParameterKind.Category),
        new("name", ParameterKind.Name) { Pattern = "(?s).*" },
        new("formula", ParameterKind.Formula),
    ];

    private static readonly Lazy<(string Text, ArgumentCheck Check)[]> Drawn = new(Draw);

    [Fact]
    public void Apply_DrawnText_PassesOnlyIfPlainOrAChoice()
    {
        int plain = 0;
        foreach (var (text, check) in Drawn.Value)
        {
            bool isPlain = IsPlain(text);
            plain += isPlain ? 1 : 0;
            foreach (var rule in Parameters.Where(rule => rule.Kind != ParameterKind.Formula))
            {
                bool isChoice = rule.Kind == ParameterKind.Choice && text == Choice;
                bool takesNames = rule.Kind is not (ParameterKind.Numbers or ParameterKind.Choice);
                bool isAllowed = isChoice || (isPlain && takesNames);
                Assert.All(AsValue(text), value => Assert.True(isAllowed == Passes(check, rule, value), $"{rule.Name}: {text}"));
                Assert.All(AsLabel(text), value => Assert.True((isChoice || isPlain) == Passes(check, rule, value), $"label: {text}"));
            }
        }

        output.WriteLine($"{plain} of {Drawn.Value.Length} texts are plain.");
        Assert.InRange(plain, 100, 500);
    }

    [Fact]
    public void Apply_DrawnText_PassesAsAFormulaOnlyWithinTheGrammar()
    {
        var passed = Renderings();
        output.WriteLine($"{passed.Count} of {Drawn.Value.Length} texts pass as formulas.");
        Assert.InRange(passed.Count, 300, 900);
        foreach (var (text, rendering) in passed)
        {
            Assert.True(IsFormula(rendering), $"{text} became {rendering}");
            Assert.Equal(Regex.Replace(text, "[ \n]", "").Replace('\'', '"'), rendering.Replace(" ", "", StringComparison.Ordinal));
        }
    }

    [Fact]
    public void Apply_DrawnFormulaOfTheGrammar_IsKept()
    {
        var texts = new DrawnTexts(seed: 2);
        var check = CheckWith("x");
        for (int i = 0; i < 300; i++)
        {
            string formula = texts.Formula();
            Assert.Equal(formula, Rendering(check, formula));
        }
    }

    [RPackagesFact("base")]
    public async Task Apply_DrawnText_GivesRenderingsInWhichRFindsOnlyTheGrammarsCalls()
    {
        var renderings = Renderings().ConvertAll(formula => formula.Rendering);
        string[] files = [Folder.Write("check.R", RCheck), Folder.Write("formulas", string.Join('\n', renderings) + "\n")];

        var (_, found, error) = await Interpreter.RunInAsync("Rscript", files);
        Assert.Equal($"{renderings.Count}", found.Trim() + error);
    }

    private static (string, ArgumentCheck)[] Draw()
    {
        var texts = new DrawnTexts(seed: 1);
        return [.. Enumerable.Range(0, 2_000).Select(_ => texts.Next()).Select(text => (text, CheckWith(text)))];
    }

    private static ArgumentCheck CheckWith(string name)
    {
        object[] fields =
        [
            .. DrawnTexts.Columns.Append(name).Distinct().Select(column => new { name = column, type = "number" }),
            new
            {
                name = "group",
                type = "string",
                categories = new[] { "other", name },
            },
        ];
        try
        {
            var table = new TableHandover(JsonSerializer.Serialize(new { fields }), null, null, null, []);
            return new ArgumentCheck(new ArgumentRules([new FunctionRules("f", Parameters)]), table);
        }
        catch (InvalidDataException) when (!IsPlain(name))
        {
            // No schema can have this name.
            return CheckWith("x");
        }
    }

    private static CallValue[] AsValue(string text) =>
        [
            new TextValue(text),
            ArrayValue.Vector(new[] { text }),
            new ListValue([new MapValue { ["age"] = new TextValue(text) }]),
            new TableValue(1, [new ValueColumn("age", ColumnKind.Text) { Texts = [text] }]),
            new TableValue(0, [new ValueColumn("age", ColumnKind.Category) { Levels = [text] }]),
        ];

    /// <summary>These have no elements, so only the label decides.</summary>
    private static CallValue[] AsLabel(string text) =>
        [
            new MapValue { [text] = new ListValue([]) },
            new ArrayValue(Array.Empty<double>(), [0, 1], [null, ArrayValue.Vector(new[] { text })]),
            new TableValue(0, [new ValueColumn(text, ColumnKind.Number)]),
        ];

    private static bool Passes(ArgumentCheck check, ParameterRule rule, CallValue value) => Applied(check, rule.Name, value) is not null;

    private static string? Rendering(ArgumentCheck check, string text) => Applied(check, "formula", new TextValue(text))?.Text("formula");

    private static MapValue? Applied(ArgumentCheck check, string parameter, CallValue value)
    {
        try
        {
            return check.Apply("f", new MapValue { [parameter] = value });
        }
        catch (CallFaultException)
        {
            return null;
        }
    }

    private static List<(string Text, string Rendering)> Renderings()
    {
        var all = Drawn.Value.Select(drawn => (drawn.Text, Rendering: Rendering(drawn.Check, drawn.Text)));
        return [.. all.Where(drawn => drawn.Rendering is not null).Select(drawn => (drawn.Text, drawn.Rendering!))];
    }

    private static bool IsPlain(string text)
    {
        string[] parts = text.Split('.');
        bool hasOnlyWords = parts.All(part => part is not "" && part.All(letter => char.IsLetterOrDigit(letter) || letter == '_'));
        return hasOnlyWords && text[0] != '_' && parts.Skip(1).All(part => char.IsAsciiDigit(part[0])) && text != "repeat";
    }

    /// <summary>The oracle reduces a rendering from the inside: a constant to K, a list to L, and any other operand to X.</summary>
    private static bool IsFormula(string rendering)
    {
        string text = Regex.Replace(rendering, "\"([^\"]*)\"", quoted => IsPlain(quoted.Groups[1].Value) ? "§K" : "?");
        text = Regex.Replace(text, @"(?<![\w.])(TRUE|(\d+\.?\d*|\.\d+)(e-?\d+)?)(?![\w.])", "§K");
        text = Regex.Replace(text, $@"(?<![\w.])({string.Join('|', DrawnTexts.Columns)})(?![\w.(])", "§X");
        text = Regex.Replace(text, @"(?<![\w.])c\(-?§K(, -?§K)*\)", "§L");
        const string Operand = "[-!]?§[XK]";
        const string Terms = $@"{Operand}(( (\+|-|\*|/|\^|\*\*|<|>|>=|==|!=) |:){Operand}| %in% §L)*";
        const string Argument = $@"((ref|raw|knots|Boundary\.knots) = )?({Terms}|§L)";
        const string Inner = $@"(?<![\w.:)])(({Calls})\({Terms}(, {Argument})*\)|C\({Terms}(, §X)?\)|\({Terms}\))";

        // A colon before a call is an interaction, unless it is the second of a package's.
        text = Regex.Replace(text, "(?<!:):(?!:)", " + ");
        while (Regex.IsMatch(text, Inner))
        {
            text = Regex.Replace(text, Inner, "§X");
        }

        return Regex.IsMatch(text, $@"\A({Terms} )?~ {Terms}\z");
    }
}
