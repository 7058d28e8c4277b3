using DemoFl.Cli.OwnerPage;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class TablePanelTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _clock = new();

    [Fact]
    public async Task Read_OfAFile_CountsItAgainOnlyWhenItHasChanged()
    {
        var written = new DateTime(2024, 5, 6, 7, 8, 0, DateTimeKind.Utc);
        string path = _folder.Write("north.csv", "age,arm\n61,a\n72,b\n");
        File.SetLastWriteTimeUtc(path, written);
        var panel = new TablePanel("trial", path, _clock);

        var first = await SettledAsync(panel);
        Assert.Equal(("2 rows and 2 columns", "Columns: age, arm"), (first.Title, first.Lines[1]));
        Assert.Equal(written, first.Time?.UtcDateTime);

        // The same size and date hide this change, so only another pass would find it.
        _folder.Write("north.csv", "age,sex\n61,a\n72,b\n");
        File.SetLastWriteTimeUtc(path, written);
        _clock.Advance(TimeSpan.FromDays(1));
        Assert.Equal("Columns: age, arm", (await SettledAsync(panel)).Lines[1]);

        File.AppendAllText(path, "55,a\n");
        Assert.Equal("3 rows and 2 columns", (await SettledAsync(panel)).Title);
    }

    [Fact]
    public async Task Read_OfADatabase_RepeatsAFailedQueryAfterAMinuteAndAnotherAfterAnHour()
    {
        string database = _folder["clinic.db"];
        Execute(database, "create table other (x)");
        string query = _folder.Write("visits.sql", $"-- connection: Data Source={database}\nselect age from visits");
        var panel = new TablePanel("visits", query, _clock);
        Assert.NotEmpty((await SettledAsync(panel)).Warnings);

        Execute(database, "create table visits (age); insert into visits values (61)");
        Assert.NotEmpty((await SettledAsync(panel)).Warnings);
        _clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal("1 row and 1 column", (await SettledAsync(panel)).Title);

        Execute(database, "insert into visits values (72)");
        _clock.Advance(TimeSpan.FromMinutes(59));
        Assert.Equal("1 row and 1 column", (await SettledAsync(panel)).Title);
        _clock.Advance(TimeSpan.FromMinutes(1));
        var later = await SettledAsync(panel);
        Assert.Equal("2 rows and 1 column", later.Title);
        Assert.Equal(_clock.GetUtcNow(), later.Time);
    }

    [Fact]
    public async Task Read_HeaderThatCouldBeData_TakesItAsASchemaDoes()
    {
        var panel = new TablePanel("trial", _folder.Write("north.csv", "arm,sex\nold,male\nnew,female\n"), _clock);

        Assert.Equal("2 rows and 2 columns", (await SettledAsync(panel)).Title);
    }

    public void Dispose() => _folder.Dispose();

    private static void Execute(string database, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={database};Pooling=False");
        connection.Open();
        using var command = new SqliteCommand(sql, connection);
        command.ExecuteNonQuery();
    }

    private static async Task<PanelEntry> SettledAsync(TablePanel panel)
    {
        using var patience = new CancellationTokenSource(Timeouts.Hang);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        var entry = panel.Read().Entries.Single();
        while (entry.IsPending && await pace.WaitForNextTickAsync(patience.Token))
        {
            entry = panel.Read().Entries.Single();
        }

        return entry;
    }
}
