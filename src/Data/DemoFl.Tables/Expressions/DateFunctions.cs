namespace DemoFl.Tables.Expressions;

/// <summary>The functions of a date, which a row holds as its days since 1970. A time of day is the fraction.</summary>
internal static class DateFunctions
{
    public static readonly DateOnly Epoch = DateOnly.FromDateTime(DateTime.UnixEpoch);

    /// <summary><c>as.Date</c>, which only marks a date as one.</summary>
    public static RowExpression AsDate(Syntax call, RowExpression x) =>
        x.Type == FieldType.Date
            ? x
            : throw call.Error($"{call.Value} takes a date, or a text such as \"2020-01-31\"; the schema says which columns are dates");

    /// <summary>lubridate's <c>as_date</c>, which drops the time of day.</summary>
    public static RowExpression Day(Syntax call, RowExpression x) => ExpressionOperators.Map(FieldType.Date, AsDate(call, x), Math.Floor);

    public static RowExpression Year(Syntax call, RowExpression x) =>
        Part(call, x, date => date.Year, new NumberRange(DateOnly.MinValue.Year, DateOnly.MaxValue.Year));

    public static RowExpression Month(Syntax call, RowExpression x) => Part(call, x, date => date.Month, new NumberRange(1, 12));

    /// <summary><c>format(x, "%Y")</c>, which is a year as a text.</summary>
    public static RowExpression Format(MatchedArguments arguments, RowExpression x)
    {
        if (arguments.Text("format") != "%Y")
        {
            throw arguments.Error("the only format is \"%Y\" of a date; for its month, write month(x)");
        }

        return Factors.Of(arguments.Call, Year(arguments.Call, x)) with
        {
            Origin = LevelOrigin.Texts,
        };
    }

    private static RowExpression Part(Syntax call, RowExpression x, Func<DateOnly, int> part, NumberRange range)
    {
        return ExpressionOperators.Map(FieldType.Integer, AsDate(call, x), PartOf) with { Range = range };

        double PartOf(double days)
        {
            double day = Math.Floor(days) + Epoch.DayNumber;
            return day >= 0 && day <= DateOnly.MaxValue.DayNumber ? part(DateOnly.FromDayNumber((int)day)) : double.NaN;
        }
    }
}
