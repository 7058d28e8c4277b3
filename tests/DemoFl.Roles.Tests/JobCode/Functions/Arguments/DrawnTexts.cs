namespace DemoFl.JobCode.Tests;

/// <summary>Draws texts for arguments: names, formulas, pieces of code, and mixtures of them.</summary>
internal sealed class DrawnTexts(int seed)
{
    public static readonly string[] Columns = ["age", "dose", "stage", "system"];

    private static readonly string[] Code =
    [
        .. """
            system("id")|eval(parse(text = "1"))|get("q")()|{ age }|age[1]|age[[1]]|age$x|age@x|`system`("id")|"system"("id")|(system)("id")
            __import__("os")|age.iloc[0]|age.values|@table|lambda: 0|function(x) x|\(x) x|age if dose else 0|repeat|not age
            age <- 1|1 -> age|np.load("f")|r"(a)"
            seq_along(age)|cumsum(age)|1:9|c(1, 0, 0)|C(stage, "system")|C(stage, contr = system)|Q("age")|base::log(age)
            f"{age}"|"a\"|'|"|\|#|;|%o%|%%|%in% c(2, 1)^age|=|,|(|)|[|]|`|~|.|..1|!!age|age := 1|0x10|1L|1e|_x|a b|a-b
            """.Split('|', '\n'),
        "\n",
        "\0",
        "\u202E",
        "\uFF08",
        "\u00A0",
        "\u0430ge",
        " |> system()",
    ];

    private readonly Random _random = new(seed);

    public string Next() =>
        _random.Next(8) switch
        {
            0 => Name(),
            1 => Spliced(Name()),
            2 => Pick(Code) + Pick("", Name(), Pick(Code)),
            3 => Formula(),
            4 => $"{Formula()} {Pick("+", "*", ":")} {Pick(Code)}",
            5 => $"{Formula()} + {Pick("I", "log", "C", "factor")}({Pick("", "age * ", "age ", "stage, ")}{Pick(Code)})",
            6 => Formula().Replace("\"", Pick("\"", "'"), StringComparison.Ordinal).Replace("II", Pick(Code), StringComparison.Ordinal),
            _ => Spliced(Formula()),
        };

    /// <summary>A formula of the grammar, as the node spells it.</summary>
    public string Formula() => $"{Pick("", "age ", "Surv(age, dose) ", "log(dose) ")}~ {Terms(2)}";

    private string Terms(int depth) =>
        _random.Next(depth == 0 ? 3 : 7) switch
        {
            0 => Pick(Columns),
            1 => $"{Pick("I", "log", "offset", "np.sqrt")}({Number(2)})",
            2 => Pick(
                "relevel(stage, ref = \"II\")",
                "C(stage, Treatment(\"II\"))",
                "I(stage %in% c(\"I\", \"II\"))",
                "splines::ns(age, knots = c(50, 60), Boundary.knots = c(-1, 80))",
                "poly(age, 2, raw = TRUE)"
            ),
            3 => $"({Terms(depth - 1)})",
            _ => Terms(depth - 1) + Pick(" + ", " * ", ":", " - ") + Terms(depth - 1),
        };

    private string Number(int depth) =>
        _random.Next(depth == 0 ? 2 : 5) switch
        {
            0 => Pick(Columns),
            1 => Pick("2", "0.5", "1e-3", "-1"),
            2 => $"({Number(depth - 1)} {Pick("<", ">=", "==")} {Number(depth - 1)})",
            _ => $"{Number(depth - 1)} {Pick("+", "/", "^", "**")} {Number(depth - 1)}",
        };

    private string Name() => Pick("ENSG", "x", "II", "7", "eval") + Pick("", "_a", "0141510", "0141510.16");

    private string Spliced(string text) => text.Insert(_random.Next(text.Length + 1), Pick(Code));

    private string Pick(params string[] options) => options[_random.Next(options.Length)];
}
