using System.Diagnostics;
using Npgsql;

namespace DemoFl.Tests;

/// <summary>A PostgreSQL test server on a Unix socket in a temporary folder. Starts only if PostgreSQL is installed.</summary>
public sealed class PostgresServer : IAsyncLifetime, IDisposable
{
    public const string User = "reader",
        Superuser = "postgres",
        Password = "correct horse; battery=staple";

    private readonly TemporaryFolder _folder = new();
    private Started? _server;

    /// <summary>The folder of the PostgreSQL binaries; null if not installed.</summary>
    internal static string? Programs { get; } =
        new[] { "/usr/lib/postgresql", "/opt/homebrew/opt", "/usr/local/opt" }
            .Where(Directory.Exists)
            .SelectMany(place => Directory.EnumerateDirectories(place))
            .Append("/usr")
            .Append("/usr/local")
            .Select(place => Path.Combine(place, "bin"))
            .LastOrDefault(place => File.Exists(Path.Combine(place, "initdb")) && File.Exists(Path.Combine(place, "postgres")));

    /// <summary>The connection string, without the password.</summary>
    public string Connection => $"Host={_folder.Path};Username={User};Database=postgres";

    public async ValueTask InitializeAsync()
    {
        if (Programs is null)
        {
            return;
        }

        if (Environment.IsPrivilegedProcess)
        {
            // PostgreSQL refuses to run as root.
            await Started.RunAsync(new ProcessStartInfo("chown", ["nobody", _folder.Path])).SucceededAsync();
        }

        string password = _folder.Write("password", Password);
        await Started
            .RunAsync(
                Command(
                    "initdb",
                    "-D",
                    _folder["data"],
                    "-U",
                    Superuser,
                    "--pwfile",
                    password,
                    "-A",
                    "scram-sha-256",
                    "--no-locale",
                    "-E",
                    "UTF8",
                    "--no-sync"
                )
            )
            .SucceededAsync();
        _server = new Started(
            Command(
                "postgres",
                "-D",
                _folder["data"],
                "-c",
                "listen_addresses=",
                "-c",
                $"unix_socket_directories={_folder.Path}",
                "-c",
                "fsync=off"
            )
        );
        await _server.ErrorLineAsync(line => line.Contains("ready to accept connections", StringComparison.Ordinal));
        Execute($"CREATE ROLE {User} LOGIN PASSWORD '{Password}'; GRANT ALL ON SCHEMA public TO {User}", Superuser);
    }

    /// <summary>Executes SQL.</summary>
    internal void Execute(string sql, string user = User)
    {
        using var connection = new NpgsqlConnection(
            new NpgsqlConnectionStringBuilder(Connection)
            {
                Username = user,
                Password = Password,
                Pooling = false,
            }.ConnectionString
        );
        connection.Open();
        using var command = new NpgsqlCommand(sql, connection);
        command.ExecuteNonQuery();
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            _server.Signal("INT");
            await _server.EndAsync();
        }

        Dispose();
    }

    public void Dispose()
    {
        _server?.Dispose();
        _folder.Dispose();
    }

    private static ProcessStartInfo Command(string program, params string[] arguments)
    {
        program = Path.Combine(Programs!, program);
        return Environment.IsPrivilegedProcess
            ? new("setpriv", ["--reuid=nobody", "--regid=65534", "--clear-groups", program, .. arguments])
            : new(program, arguments);
    }
}

/// <summary>A test that needs PostgreSQL.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class PostgresFactAttribute : FactAttribute
{
    public PostgresFactAttribute() =>
        Skip = PostgresServer.Programs is null
            ? "There is no PostgreSQL server on this machine; scripts/test-deps --postgresql installs it."
            : null;
}
