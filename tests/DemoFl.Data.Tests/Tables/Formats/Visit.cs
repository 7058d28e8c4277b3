using FsCheck;
using FsCheck.Fluent;

namespace DemoFl.Tables.Tests.Formats;

/// <summary>A row with a nullable value of every type.</summary>
internal sealed record Visit(
    int Id,
    double? Dose,
    decimal? Cost,
    bool? Sick,
    string? Ward,
    DateTime? Day,
    DateTimeOffset? Seen,
    TimeSpan? At,
    TimeSpan? Stay
)
{
    private static readonly string[] Wards = ["a, \"b\"", "St. John's", "größe <&>", "内科"];

    public static TableSchema Schema { get; } =
        new(
            [
                new("id", FieldType.Integer),
                new("dose", FieldType.Number),
                new("cost", FieldType.Number),
                new("sick", FieldType.YesNo) { Levels = ["no", "yes"] },
                new("ward", FieldType.Category) { Levels = [.. Wards] },
                new("day", FieldType.Date) { Parts = [DatePart.Day] },
                new("seen", FieldType.Date) { Parts = [DatePart.Hour] },
                new("at", FieldType.Number),
                new("stay", FieldType.Number),
            ],
            "id"
        );

    public object?[] Values => [Id, Dose, Cost, Sick, Ward, Day, Seen, At, Stay];

    /// <summary>The row in the schema's terms: category indices, days since 1970 in local time, seconds, and NaN for null.</summary>
    public double[] Expected => Array.ConvertAll(Values, value => value switch
            {
                null => double.NaN,
                string ward => Array.IndexOf(Wards, ward),
                DateTime day => (day - DateTime.UnixEpoch).TotalDays,
                DateTimeOffset seen => (seen.DateTime - DateTime.UnixEpoch).TotalDays,
                TimeSpan time => time.TotalSeconds,
                _ => Convert.ToDouble(value, null),
            });

    public static Gen<Visit> In(TimeZoneInfo zone) =>
        from id in Gen.Choose(-1_000_000, 1_000_000)
        from dose in Maybe(-1_000_000, 1_000_000, n => n / 7.0 * Math.Pow(10, n % 20))
        from cost in Maybe(-10_000_000, 10_000_000, n => n / 1000m)
        from sick in Maybe(0, 1, n => n == 1)
        from ward in Gen.Elements<string?>([.. Wards, null])
        from day in Maybe(-25_000, 40_000, n => DateTime.UnixEpoch.AddDays(n))
        from seen in Maybe(631_152_000, 1_700_000_000, n => DateTimeOffset.FromUnixTimeMilliseconds((n * 1000L) + (n % 3 * 250)))
        from at in Maybe(0, 86_399_999, n => TimeSpan.FromMilliseconds(n))
        from stay in Maybe(-100_000_000, 1_000_000_000, n => TimeSpan.FromMilliseconds(n * 10L))
        select new Visit(id, dose, cost, sick, ward, day, seen is { } instant ? TimeZoneInfo.ConvertTime(instant, zone) : null, at, stay);

    private static Gen<T?> Maybe<T>(int min, int max, Func<int, T> make)
        where T : struct =>
        Gen.Frequency(
            (1, Gen.Constant<T?>(null)),
            (1, Gen.Elements<T?>(make(min), make(max))),
            (6, Gen.Choose(min, max).Select(n => (T?)make(n)))
        );
}
