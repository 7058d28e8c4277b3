using System.Data.Common;

namespace DemoFl.Tables;

/// <summary>
/// An SQL file with settings in its leading comments, as in <c>-- connection: Data Source=clinic.db</c>. The connection string and password
/// are sensitive and never appear in messages.
/// </summary>
internal sealed class QueryFile
{
    private const string Comment = "--",
        Connection = "connection",
        Database = "database",
        Password = "password-from";
    private const string Sqlite = "sqlite",
        Postgres = "postgresql";
    private const int MostBytes = 1 << 20;

    private readonly string _path;
    private readonly Dictionary<string, string> _settings = new(StringComparer.OrdinalIgnoreCase);

    private QueryFile(string path, string sql)
    {
        _path = path;
        Sql = sql;
        string[] lines = sql.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        foreach (string line in lines.TakeWhile(l => l.StartsWith(Comment, StringComparison.Ordinal)))
        {
            string comment = line[Comment.Length..];
            if (comment.Split(':', 2, StringSplitOptions.TrimEntries) is not [var key, var value])
            {
                continue;
            }

            bool isRepeated = !_settings.TryAdd(key, value);
            if (isRepeated && key.ToLowerInvariant() is Connection or Database or Password)
            {
                throw Malformed($"there are two lines with '{key}'; leave one of them");
            }
        }
    }

    /// <summary>The query, with its comments.</summary>
    public string Sql { get; }

    /// <summary>Whether the path ends in .sql.</summary>
    public static bool IsOne(string path) => path.EndsWith(".sql", StringComparison.OrdinalIgnoreCase);

    /// <exception cref="InvalidDataException">The file is not a valid query file.</exception>
    public static QueryFile Read(string path) =>
        new FileInfo(path).Length <= MostBytes
            ? new QueryFile(path, File.ReadAllText(path))
            : throw new InvalidDataException(
                $"{path}: it has more than {MostBytes / 1024} KiB, so it looks like a database dump; load it into a database and query that."
            );

    /// <summary>Connects to the database that it names.</summary>
    /// <exception cref="InvalidDataException">The connection settings are missing or invalid.</exception>
    public QuerySession Connect(CancellationToken cancellation)
    {
        try
        {
            var connection = new DbConnectionStringBuilder { ConnectionString = _settings.GetValueOrDefault(Connection, "") };
            if (
                connection
                    .Keys!.Cast<string>()
                    .Any(k => k.Contains("password", StringComparison.OrdinalIgnoreCase) || k.ToUpperInvariant() is "PWD" or "PSW")
            )
            {
                throw Malformed(
                    $"its connection has a password, which would leak with the file; keep it in an environment variable, and name that in a line -- {Password}: VARIABLE"
                );
            }

            return DatabaseOf(connection) switch
            {
                Sqlite => new SqliteSession(
                    this,
                    connection.ConnectionString,
                    Path.GetDirectoryName(Path.GetFullPath(_path))!,
                    cancellation
                ),
                Postgres => new PostgresSession(this, connection.ConnectionString, PasswordOf(), cancellation),
                "" => throw NoConnection(),
                var other => throw Malformed($"its database is '{other}'; known are {Sqlite} and {Postgres}"),
            };
        }
        catch (Exception e) when (e is ArgumentException or FormatException)
        {
            // The original message may quote the connection string.
            throw NoConnection();
        }
    }

    public void Warn(Diagnostic warning) => TableRead.Warn(_path, warning);

    /// <summary>Creates an error that names the file.</summary>
    public InvalidDataException Malformed(string why) => new($"{_path}: {why}.");

    private string DatabaseOf(DbConnectionStringBuilder connection)
    {
        if (_settings.TryGetValue(Database, out string? named) && connection.Count > 0)
        {
            return named.ToLowerInvariant();
        }

        if (connection.ContainsKey("Host") || connection.ContainsKey("Server"))
        {
            return Postgres;
        }

        if (connection.ContainsKey("Data Source") || connection.ContainsKey("DataSource") || connection.ContainsKey("Filename"))
        {
            return Sqlite;
        }

        return "";
    }

    private string? PasswordOf()
    {
        if (!_settings.TryGetValue(Password, out string? variable))
        {
            return null;
        }

        if (CommandContext.Current.Variable(variable) is { Length: > 0 } password)
        {
            return password;
        }

        throw Malformed(
            $"its password is to come from the environment variable '{variable}', which is not set; set it, or correct the line -- {Password}"
        );
    }

    private InvalidDataException NoConnection() =>
        Malformed(
            $"it does not say which database to ask; begin it with the line -- {Connection}: Data Source=clinic.db, or -- {Connection}: Host=db.example;Database=study;Username=reader"
        );
}
