namespace DemoFl.Analytics.Tests.Notation;

/// <summary>Draws right sides of formulas over the columns of <see cref="FormulaTable"/>, in a notation that R reads too.</summary>
internal sealed class DrawnFormulas(int seed)
{
    /// <summary>The spellings of each variable. A formula keeps to one, because R takes two for different variables.</summary>
    private static readonly string[][] Variables =
    [
        ["x", "x", "I(x^2)", "I(x > 0)", "cut(x, c(-Inf, -1, 1, Inf))", "ns(x, knots = 0, Boundary.knots = c(-2, 2))"],
        ["age", "log(age)", "ifelse(age > 50, 1, 0)"],
        ["treated", "treated", "treated", "factor(treated)", "I(treated)", "as.numeric(treated)", "I(treated == 1)", "I(1 - treated)"],
        ["smoker", "smoker", "relevel(factor(smoker), ref = '1')", "strata(smoker)"],
        ["flag", "flag", "as.numeric(flag)", "I(!flag)"],
        ["arm", "arm", "relevel(arm, ref = 'c')"],
        ["sex", "sex", "strata(sex)"],
        ["n", "factor(n)"],
    ];

    private readonly Random _random = new(seed);

    public string Next()
    {
        string[] spellings = Array.ConvertAll(Variables, OneOf);
        _random.Shuffle(spellings);
        string[] pool = spellings[.._random.Next(3, 6)];
        string terms = string.Join(" + ", Enumerable.Range(0, _random.Next(1, 4)).Select(_ => Term(pool)));
        return OneOf([terms, terms, terms, $"0 + {terms}", $"{terms} - 1", $"{terms} - {Plain(pool)[0]}:{pool[^1]}"]);
    }

    private static string[] Plain(string[] pool) =>
        Array.FindAll(pool, variable => !variable.StartsWith("strata", StringComparison.Ordinal));

    private string Term(string[] pool)
    {
        string[] any = [.. pool];
        _random.Shuffle(any);
        string a = any[0];
        string b = any[1];
        string c = any[2];
        string[] shapes = [a, a, $"{a}:{b}", $"{a}:{b}", $"{a} * {b}", $"{a} + {a}:{b}", $"{a}:{b}:{c}", $"{a} * {b}:{c}", $"{a}/{b}"];
        if (Plain(any) is [var d, var e, var f, ..] && _random.Next(4) == 0)
        {
            shapes = [$"({d} + {e} + {f})^2", $"({d} + {e}):{f}", $"({d} + {e})/{f}", $"{d} * {e} * {f} - {d}:{e}", $"{d} * {e} - {d}"];
        }

        return OneOf(shapes);
    }

    private string OneOf(string[] choices) => choices[_random.Next(choices.Length)];
}
