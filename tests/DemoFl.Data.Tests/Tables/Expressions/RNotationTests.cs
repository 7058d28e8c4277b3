using DemoFl.Tables.Expressions;

namespace DemoFl.Tables.Tests.Expressions;

/// <summary>The parts of R's notation that the drawn comparison with R cannot reach: spellings for nodes, and messages.</summary>
public sealed class RNotationTests
{
    private const double Missing = double.NaN;

    private readonly ExpressionScope _scope = new(
        TableSchema.Parse(
            """
        {"fields": [
          {"name": "age", "type": "number", "constraints": {"minimum": 0, "maximum": 120}}, {"name": "gap", "type": "number"},
          {"name": "size", "type": "string", "categories": ["small", "large"]}, {"name": "born", "type": "date"},
          {"name": "event", "type": "boolean"}, {"name": "grade", "type": "string", "categories": ["1", "2", "3"]},
          {"name": "icd", "type": "string", "categories": ["C50", "(other)"], "rareAs": "(other)"},
          {"name": "code", "type": "string", "categories": ["C50.1", "C5011", "Cd"]}]}
        """u8.ToArray()
        )
    );

    private static double[] Row => [50.5, Missing, 1, 10.75, 0, 1, 0, 0];

    [Theory]
    [InlineData("Surv(time, event = event) ~ arm", "Surv(time, event) ~ arm")]
    [InlineData("Surv(ev = s == 2, time2 = b, a, type = 'c') ~ 1", "Surv(a, b, s == 2) ~ 1")]
    [InlineData("Surv(t, event = s %in% 2) ~ 1", "Surv(t, not missing(s) and s in [2]) ~ 1")]
    [InlineData("a = ifelse(no = 0, yes = (b = 1), c); d = log(a, b = 2)", "a = ifelse(c, (b = 1), 0); d = log(a, 2)")]
    [InlineData("cut(x, c(0, 1, 2), c(7, 8), TRUE)", "cut(x, breaks = c(0, 1, 2), labels = c(7, 8), include.lowest = TRUE)")]
    [InlineData("y ~ relevel(factor(x), 2) + relevel('b', x = g)", "y ~ relevel(factor(x), ref = 2L) + relevel(g, ref = 'b')")]
    [InlineData("y ~ g * poly(x - 1, 2, raw = TRUE)", "y ~ g * (I(x - 1) + I((x - 1)^2))")]
    [InlineData("y ~ scale(x, 60, scale = 10) + strata(sex = s)", "y ~ I((x - 60) / 10) + strata(s)")]
    [InlineData("as.numeric(factor(x > 1)), as.numeric(a - b, units = 'days')", "as.integer(factor(x > 1)), as.numeric(a - b)")]
    public void WriteOut_WhatANodeWouldMisread_IsRewrittenOnce(string text, string expected)
    {
        Assert.Equal(expected, RNotation.WriteOut(text));
        Assert.Equal(expected, RNotation.WriteOut(expected));
        Assert.Empty(NotationWarnings.OfArguments(expected));
    }

    /// <summary>A changed text would need the owners' approval again.</summary>
    [Theory]
    [InlineData("arm = 'drug' and age > 50")]
    [InlineData("y ~ cut(age, breaks = c(0, 50, Inf), right = FALSE) + cut(age, 0, 50, 99) + cut(age, [0, 1, 2])")]
    [InlineData("y ~ ns(x, Boundary.knots = c(0, 9), knots = 5) + ns(x, [0, 5, 9]) + scale(x)")]
    [InlineData("y ~ relevel(g, ref = 'b') + C(n, Treatment(reference = 2)) + relevel(factor(n), ref = 0)")]
    [InlineData("weight (unit = kg), body mass")]
    public void WriteOut_WhatEveryReleaseReadsRightly_KeepsItsText(string text)
    {
        Assert.Equal(text, RNotation.WriteOut(text));
        Assert.Empty(NotationWarnings.OfArguments(text));
    }

    [Theory]
    [InlineData("ifelse(size = 'large' and age > 50, 1, 0)", 1)]
    [InlineData("ifelse(age = gap, 1, 0)", Missing)]
    [InlineData("I(event = false)", 1)]
    public void WriteOut_ComparisonThatHasNoMeaningInR_IsAComparison(string text, double expected)
    {
        Assert.Equal(expected, Bind(text).Evaluate(Row));
        Assert.Empty(NotationWarnings.OfArguments(RNotation.WriteOut(text)));
    }

    [Theory]
    [InlineData("case_when(gap > 1 ~ 1, .default = age + 1)", 51.5)]
    [InlineData("between(age, gap, 40)", 0)]
    [InlineData("fifelse(gap > 1, 1, 2, na = 3)", 3)]
    [InlineData("replace_na(gap, 7)", 7)]
    [InlineData("fct_na_value_to_level(cut(gap, 0:2), level = 'none')", 2)]
    [InlineData("cut(age, c(0, 50, Inf)) == '(50,Inf]'", 1)]
    [InlineData("not ifelse(is.na(gap), FALSE, gap > 3)", 1)]
    [InlineData("grade >= 1.5", 1)]
    [InlineData("as.numeric(factor(icd, levels = c('(other)', 'C50')))", 2)]
    [InlineData("as_date(born) - as.Date('1970-01-01')", 10)]
    [InlineData("floor(log(1000, 10))", 3)]
    public void Evaluate_OneRow_GivesThisValue(string text, double expected) => Assert.Equal(expected, Bind(text).Evaluate(Row));

    /// <summary>R's source has two backslashes, and the R package sends the text's value, which has one.</summary>
    [Theory]
    [InlineData(@"grepl('0\.1', code)", 1, 0, 0)]
    [InlineData(@"str_detect(code, '\d\d\d')", 0, 1, 0)]
    [InlineData(@"str_starts(code, 'C\d')", 1, 1, 0)]
    public void Evaluate_PatternWithOneOrTwoBackslashes_MatchesAsInR(string text, double dotted, double digits, double letters)
    {
        foreach (string spelling in new[] { text, text.Replace(@"\", @"\\", StringComparison.Ordinal) })
        {
            var test = Bind(spelling);

            double[] matches = [.. Enumerable.Range(0, 3).Select(code => test.Evaluate([.. Row[..^1], code]))];

            Assert.Equal([dotted, digits, letters], matches);
        }
    }

    [Theory]
    [InlineData("log(ifelse(age > 50, NA, age)) + 1", false)]
    [InlineData("na_if(age, 50.5) > 1 and age > 1", false)]
    [InlineData("factor(size, levels = 'small')", false)]
    [InlineData("ifelse(age > 50, log(0), NA)", true)]
    [InlineData("case_when(age < 50 ~ 'young')", true)]
    [InlineData("factor(age, levels = 50:51)", true)]
    [InlineData("addNA(factor(age))", true)]
    public void Evaluate_MissingResult_IsUndefinedUnlessTheExpressionStatesIt(string text, bool isUndefined)
    {
        double value = Bind(text).Evaluate(Row);

        Assert.Equal(Missing, value);
        Assert.Equal(isUndefined, RowExpression.IsUndefined(value));
    }

    [Theory]
    [InlineData("Surv(age, status = event)", "the argument 'status' is not supported")]
    [InlineData("ifelse(tset = age > 1, 1, 0)", "the argument 'tset' is not supported")]
    [InlineData("log(age, zone = 2)", "the argument 'zone' is not supported")]
    [InlineData("I(age = age / 10)", "the argument 'age' is not supported")]
    [InlineData("I(x = 1)", "the argument 'x' is a constant")]
    [InlineData("factor(age, l = 1:2)", "write levels or labels")]
    [InlineData("pmin(age, gap, na.r = TRUE)", "must be written in full")]
    [InlineData("ifelse(event, NULL, 1)", "write a missing value as NA")]
    [InlineData("age < Inf", "only be an edge of cut")]
    [InlineData("patients$age", "without a data frame")]
    [InlineData("age[event]", "indexing with")]
    [InlineData("born < Sys.Date()", "today's date")]
    [InlineData("age %between% c(1, 2)", "the operator %between% is not supported")]
    [InlineData("size == c('small', 'large')", "compare with %in%")]
    [InlineData("factor(size, labels = c('S', 'L'))", "levels = c(\"small\", \"large\")")]
    [InlineData("relevel(factor(age), 2)", "write the category in quotes")]
    [InlineData("as.numeric(icd)", "leaves out rare categories")]
    [InlineData("relevel(icd, 2)", "leaves out rare categories")]
    [InlineData("as.integer(fct_recode(icd, breast = 'C50'))", "leaves out rare categories")]
    [InlineData("replace(age, event, gap)", "use ifelse")]
    [InlineData("y ~ (poly(age, 2, raw = TRUE) + gap)^2", "with * or :")]
    [InlineData("age %in% seq(0, 1e9)", "at most 1,000 values")]
    [InlineData("grepl('^C', icd)", "have lost their codes")]
    [InlineData("grepl('(s|l)(m|a)(a|r)', size)", "two groups")]
    [InlineData("grepl('(s', size)", "without its partner")]
    [InlineData("grepl('S', size, ignore.case = TRUE)", "needs no option")]
    [InlineData(@"grepl('[\d]', grade)", "a pattern can have only")]
    [InlineData(@"grepl('\\\d', grade)", "a pattern can have only")]
    [InlineData(@"grepl('\w', grade)", "a pattern can have only")]
    [InlineData("substr(cut(age, c(0, 50, 99)), 1, 3)", "a column of categories")]
    [InlineData("str_sub(size, -2, -1)", "count from 1")]
    public void Bind_WhatIsNotSupported_NamesTheTrueCause(string text, string cause)
    {
        string message = Assert.Throws<ExpressionException>(() => Bind(text)).Message;

        Assert.Contains(cause, message, StringComparison.Ordinal);
        Assert.DoesNotContain("no such column", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ifelse(event, 'a', ", ")")]
    [InlineData("ifelse(event, size, ifelse(", " > 'small', grade, size))")]
    [InlineData("pmin(age, 1, na.rm = is.na(", "))")]
    public async Task Bind_DeepNesting_DoesNotDoubleItsWork(string opening, string closing)
    {
        string text = string.Concat(Enumerable.Repeat(opening, 30)) + "size" + string.Concat(Enumerable.Repeat(closing, 30));

        // Twice the work at each level would take hours.
        var failure = await Record.ExceptionAsync(() => Task.Run(() => _scope.Bind(text)).WaitAsync(TimeSpan.FromMinutes(5)));

        Assert.True(failure is null or ExpressionException, $"{failure}");
    }

    private RowExpression Bind(string text) => _scope.Bind(RNotation.WriteOut(text));
}
