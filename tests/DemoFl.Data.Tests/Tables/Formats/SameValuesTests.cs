using System.Security;
using Apache.Arrow;
using Apache.Arrow.Types;
using FsCheck.Fluent;
using Microsoft.Data.Sqlite;
using static System.FormattableString;

namespace DemoFl.Tables.Tests.Formats;

/// <summary>Property: a typed table reads as exactly the same values from every format, each written with its own types.</summary>
[Trait("Seeds", "Shifted")]
[Slow]
public sealed class SameValuesTests(PostgresServer server) : FolderTests, IClassFixture<PostgresServer>
{
    private const string Variable = "DEMOFL_TESTS_POSTGRES";

    private const string CreateTable = """
        DROP TABLE IF EXISTS visits;
        CREATE TABLE visits
          (id int, dose float8, cost numeric, sick boolean, ward text, day date, seen timestamptz, at time, stay interval);
        """;

    private static readonly string[] Names = [.. Visit.Schema.Fields.Select(f => f.Name)];

    [Fact]
    public void Read_Csv_GivesTheValuesWritten() =>
        Holds(
            (visits, _) =>
                Folder.Write("visits.csv", string.Join('\n', [string.Join(',', Names), .. visits.Select(v => Quoted(v, "\"", ""))]))
        );

    [Fact]
    public void Read_Excel_GivesTheValuesWritten() =>
        Holds(
            (visits, _) =>
                Workbook.Write(
                    Folder["visits.xlsx"],
                    "",
                    ["yyyy-mm-dd hh:mm", "h:mm:ss", "[h]:mm:ss"],
                    (
                        "Data",
                        string.Concat(
                            visits.Select(v => v.Values).Prepend(Names).Select(row => $"<row>{string.Concat(row.Select(Cell))}</row>")
                        )
                    )
                )
        );

    [Fact]
    public void Read_Parquet_GivesTheValuesWritten() =>
        Holds(
            (visits, zone) =>
                ArrowFile.Write(
                    Folder["visits.parquet"],
                    ("id", ArrowFile.Of(Int32Type.Default, visits.Select(v => (int?)v.Id))),
                    ("dose", ArrowFile.Of(DoubleType.Default, visits.Select(v => v.Dose))),
                    ("cost", ArrowFile.Of(new Decimal128Type(12, 3), visits.Select(v => (Int128?)(v.Cost * 1000)))),
                    ("sick", ArrowFile.Of(BooleanType.Default, visits.Select(v => v.Sick))),
                    ("ward", new StringArray.Builder().AppendRange(visits.Select(v => v.Ward)).Build()),
                    ("day", ArrowFile.Of(Date32Type.Default, visits.Select(v => (v.Day - DateTime.UnixEpoch)?.Days))),
                    (
                        "seen",
                        ArrowFile.Of(new TimestampType(TimeUnit.Millisecond, zone), visits.Select(v => v.Seen?.ToUnixTimeMilliseconds()))
                    ),
                    (
                        "at",
                        ArrowFile.Of(new Time64Type(TimeUnit.Microsecond), visits.Select(v => v.At?.Ticks / TimeSpan.TicksPerMicrosecond))
                    ),
                    ("stay", ArrowFile.Of(DurationType.Nanosecond, visits.Select(v => v.Stay?.Ticks * TimeSpan.NanosecondsPerTick)))
                )
        );

    [Fact]
    public void Read_Sqlite_GivesTheValuesWritten() =>
        Holds(
            (visits, _) =>
            {
                using var connection = new SqliteConnection(
                    $"Data Source={SqliteFile.Write(Folder, "clinic.db", CreateTable)};Pooling=False"
                );
                connection.Open();
                using var transaction = connection.BeginTransaction();
                foreach (var visit in visits)
                {
                    using var insert = new SqliteCommand(
                        $"INSERT INTO visits VALUES (${string.Join(", $", Names)})",
                        connection,
                        transaction
                    );
                    insert.Parameters.AddRange(Names.Zip(visit.Values, (name, value) => new SqliteParameter(name, value ?? DBNull.Value)));
                    insert.ExecuteNonQuery();
                }

                transaction.Commit();
                return Folder.Write("visits.sql", "-- connection: Data Source=clinic.db\nSELECT * FROM visits ORDER BY rowid");
            }
        );

    [PostgresFact]
    public void Read_Postgres_GivesTheValuesWritten() =>
        Holds(
            (visits, zone) =>
            {
                server.Execute(
                    $"{CreateTable} INSERT INTO visits VALUES {string.Join(',', visits.Select(v => $"({Quoted(v, "'", "NULL")})"))}"
                );
                Environment.SetEnvironmentVariable(Variable, PostgresServer.Password);
                return Folder.Write(
                    "visits.sql",
                    $"-- connection: {server.Connection};Timezone={zone}\n-- password-from: {Variable}\nSELECT * FROM visits ORDER BY ctid"
                );
            }
        );

    private static void Holds(Func<Visit[], string, string> write)
    {
        var tables =
            from zone in Gen.Elements("UTC", "Europe/Berlin", "America/St_Johns", "Australia/Lord_Howe")
            from count in Gen.Choose(1, 60)
            from visits in Visit.In(TimeZoneInfo.FindSystemTimeZoneById(zone)).ArrayOf(count)
            select (zone, visits);
        Prop.ForAll(tables.ToArbitrary(), table =>
            {
                using var rows = SchemaRows.Open(write(table.visits, table.zone), Visit.Schema);
                foreach (var visit in table.visits)
                {
                    Assert.True(rows.Read());
                    Assert.Equal(visit.Expected, Names.Select((_, i) => rows[i]));
                }

                Assert.False(rows.Read());
            })
            .CheckSeeded(cases: 30);
    }

    private static string Quoted(Visit visit, string quote, string missing) =>
        string.Join(
            ',',
            visit.Values.Select(value =>
                value is null ? missing : quote + Text(value).Replace(quote, quote + quote, StringComparison.Ordinal) + quote
            )
        );

    private static string Text(object value) =>
        value switch
        {
            DateTime day => Invariant($"{day:yyyy-MM-dd}"),
            DateTimeOffset seen => Invariant($"{seen:yyyy-MM-dd HH:mm:ss.FFFzzz}"),
            TimeSpan time => Invariant($@"{(time.Ticks < 0 ? "-" : "")}{(int)time.Duration().TotalHours:00}:{time:mm\:ss\.fff}"),
            _ => Invariant($"{value}"),
        };

    /// <summary>Excel has no zones, so it gets the local time.</summary>
    private static string Cell(object? value, int column) =>
        value switch
        {
            null => "<c/>",
            string text => $"<c t='inlineStr'><is><t>{SecurityElement.Escape(text)}</t></is></c>",
            bool yes => $"<c t='b'><v>{(yes ? 1 : 0)}</v></c>",
            DateTime day => Invariant($"<c s='1'><v>{day.ToOADate()}</v></c>"),
            DateTimeOffset seen => Cell(seen.DateTime, column),
            TimeSpan time => Invariant($"<c s='{(Names[column] == "at" ? 2 : 3)}'><v>{time.TotalDays}</v></c>"),
            _ => Invariant($"<c><v>{value}</v></c>"),
        };
}
