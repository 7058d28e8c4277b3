using DemoFl.Tables.Expressions;

namespace DemoFl.Tables.Tests.Expressions;

public sealed class ExpressionTests
{
    private const double Missing = double.NaN;

    private readonly ExpressionScope _scope = new(
        TableSchema.Parse(
            """
        {"primaryKey": "id", "fields": [
          {"name": "id", "type": "string"}, {"name": "age", "type": "integer"}, {"name": "body mass", "type": "number"},
          {"name": "arm", "type": "string", "categories": ["a", "b", "c"]}, {"name": "born", "type": "date"},
          {"name": "gap", "type": "number"}]}
        """u8.ToArray()
        )
    );

    [Theory]
    [InlineData("1 + 2 * 3 - 4 / 2 - 1", 4)]
    [InlineData("-2^2", -4)]
    [InlineData("2**3**2", 512)]
    [InlineData("2^-1 * 4", 2)]
    [InlineData("sqrt(`body mass`)", 9)]
    [InlineData("age >= 50 & !(age > 50)", 1)]
    [InlineData("not age == 50 or arm == 'b' and age < 0", 0)]
    [InlineData("arm %in% c('a', 'b')", 1)]
    [InlineData("arm not in ['a', 'c']", 1)]
    [InlineData("age in (49, 51)", 0)]
    [InlineData("gap %in% c(1, 2)", Missing)] // as a stored job has it
    [InlineData("'1971-01-01' - born", 355)]
    [InlineData("born + 21 == '1970-02-01'", 1)]
    [InlineData("cut(age, [0, 50, inf])", 0)]
    [InlineData("cut(age, breaks = c(0, 50, Inf), right = FALSE)", 1)]
    [InlineData("cut(age, [50, 60, 70])", Missing)]
    [InlineData("gap != 1", Missing)]
    [InlineData("not gap > 1", Missing)]
    [InlineData("gap > 1 or age == 50", 1)]
    [InlineData("gap > 1 and age == 50", Missing)]
    [InlineData("gap > 1 and age == 0", 0)]
    [InlineData("ifelse(missing(gap), 3, gap)", 3)]
    [InlineData("log(age - 50)", Missing)]
    [InlineData("age / 0", Missing)]
    public void Evaluate_OneRow_GivesThisValue(string text, double expected) =>
        Assert.Equal(expected, _scope.Bind(text).Evaluate([Missing, 50, 81, 1, 10, Missing]));

    [Theory]
    [InlineData("cut(gap, [0, 0.3, 1])", 0)]
    [InlineData("gap <= 0.3", 1)]
    [InlineData("0.3 < gap", 0)]
    [InlineData("gap in (0.2, 0.3)", 1)]
    [InlineData("gap <= 0.2999999999999", 0)]
    public void Evaluate_ColumnConvertedByAMapping_IsOnTheEdge(string text, double expected) =>
        Assert.Equal(expected, _scope.Bind(text).Evaluate([Missing, 50, 81, 1, 10, 3 * 0.1]));

    [Theory]
    [InlineData("missing(id)", "the key column")]
    [InlineData("arm == b", "a category needs quotes")]
    [InlineData("arm == 'd'", "has the categories")]
    [InlineData("born > 'a'", "a text must be a date")]
    [InlineData("arm + 1", "expected a number")]
    [InlineData("born > 2000", "two numbers, two dates")]
    [InlineData("age and gap", "expected a condition")]
    [InlineData("40 < age < 60", "between two comparisons")]
    [InlineData("body mass > 1", "backticks")]
    [InlineData("system('ls')", "known functions")]
    [InlineData("cut(age, [0, gap, 99])", "constant")]
    [InlineData("ifelse(age > 1, born, 0)", "all numbers, all dates")]
    [InlineData("(age", "at the end")]
    public void Bind_AWrongExpression_SaysWhy(string text, string reason) => AssertRefused(reason, () => _scope.Bind(text));

    [Theory]
    [InlineData("(", 200, "nested")]
    [InlineData("1+", 200, "nested")]
    [InlineData(" ", 2000, "longer than")]
    public void Bind_BeyondTheBounds_IsRefused(string prefix, int times, string reason) =>
        AssertRefused(reason, () => _scope.Bind(string.Concat(Enumerable.Repeat(prefix, times)) + "1"));

    [Fact]
    public void Define_ColumnsThatDoubleTheWork_IsRefused() =>
        AssertRefused("too long", () =>
            _scope.Define("x0 = age" + string.Concat(Enumerable.Range(0, 40).Select(i => $"; x{i + 1} = x{i} + x{i}")))
        );

    [Theory]
    [InlineData("arm %in% c('a', \"b\")", "not missing(arm) and arm in ['a', \"b\"]")]
    [InlineData("Surv(t, x %in% 2:3) ~ a + b %in% 1", "Surv(t, not missing(x) and x in [2, 3]) ~ a + (not missing(b) and b in [1])")]
    [InlineData("a = !-x %in% c(1, NA); b=2", "a = !(missing(-x) or (-x) in [1]); b=2")]
    [InlineData("x == '%in%', y in [1]", "x == '%in%', y in [1]")]
    [InlineData("body mass, age", "body mass, age")]
    public void WriteOut_AText_ReplacesOnlyTheOperator(string text, string expected)
    {
        Assert.Equal(expected, RMembership.WriteOut(text));
        Assert.Equal(expected, RMembership.WriteOut(expected));
    }

    [Theory]
    [InlineData("age %in% c(gap, 1)", "a list of values")]
    [InlineData("age %in% 1.5:3", "two small integers")]
    [InlineData("age %in% 1:30000", "once %in% is written out")]
    public void WriteOut_WhatRWouldReadOtherwise_IsRefused(string text, string reason) =>
        AssertRefused(reason, () => RMembership.WriteOut(text));

    [Fact]
    public void WriteOut_NestingThatDoublesTheText_IsRefused() =>
        AssertRefused("once %in% is written out", () => RMembership.WriteOut("age" + string.Concat(Enumerable.Repeat(" %in% 1", 90))));

    private static void AssertRefused(string reason, Action action) =>
        Assert.Contains(reason, Assert.Throws<ExpressionException>(action).Message, StringComparison.Ordinal);
}
