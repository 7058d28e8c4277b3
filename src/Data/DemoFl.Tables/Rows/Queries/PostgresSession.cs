using System.Data;
using System.Data.Common;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using Npgsql;

namespace DemoFl.Tables;

/// <summary>A PostgreSQL query in a read-only transaction.</summary>
internal sealed class PostgresSession : QuerySession
{
    private readonly NpgsqlConnection _connection;
    private readonly NpgsqlCommand _command;
    private readonly bool _isUnverified;
    private DbDataReader? _answer;
    private bool _isConnected;

    /// <param name="query">The query.</param>
    /// <param name="connection">Its connection.</param>
    /// <param name="password">Null for the one that the machine is set up with (PGPASSWORD, ~/.pgpass).</param>
    /// <param name="cancellation">Interrupts the query.</param>
    public PostgresSession(QueryFile query, string connection, string? password, CancellationToken cancellation)
        : base(query, cancellation)
    {
        // No command timeout by default, since large queries are slow; TCP keep-alive detects a dead server.
        var settings = new NpgsqlConnectionStringBuilder($"Command Timeout=0;{connection}") { Pooling = false, TcpKeepAlive = true };
        settings.ApplicationName ??= "demofl";
        settings.Password = password;
        _isUnverified = IsUnverified(connection);
        _connection = new NpgsqlConnection(settings.ConnectionString);
        _command = new NpgsqlCommand(query.Sql, _connection);
    }

    /// <summary>Whether a connection may leave this machine with the default SSL Mode, which accepts any server.</summary>
    public static bool IsUnverified(string connection)
    {
        var settings = new NpgsqlConnectionStringBuilder(connection);
        bool hasMode = new DbConnectionStringBuilder { ConnectionString = settings.ConnectionString }.ContainsKey("SSL Mode");
        return !hasMode && !(settings.Host ?? "").Split(',', StringSplitOptions.TrimEntries).All(IsLocal);

        static bool IsLocal(string host)
        {
            bool isUnixSocket = Path.IsPathRooted(host) || host.StartsWith('@');
            bool isLocalhost = host.Split(':')[0].Equals("localhost", StringComparison.OrdinalIgnoreCase);
            if (isUnixSocket || isLocalhost)
            {
                return true;
            }

            return IPEndPoint.TryParse(host, out var address) && IPAddress.IsLoopback(address.Address);
        }
    }

    public override void Dispose()
    {
        // Without cancelling, closing would drain all unread rows.
        if (_answer is { IsClosed: false })
        {
            _command.Cancel();
        }

        _command.Dispose();
        _connection.Dispose();
    }

    protected override DbDataReader Execute() => _answer = ExecuteAsync().GetAwaiter().GetResult();

    protected override void AddCell(Row row, DbDataReader answer, int column)
    {
        if (answer.IsDBNull(column) || !PostgresValues.TryAdd(row, (NpgsqlDataReader)answer, column))
        {
            base.AddCell(row, answer, column);
        }
    }

    protected override InvalidDataException Explained(Exception e) =>
        e switch
        {
            NpgsqlException { InnerException: TimeoutException } when _isConnected => Query.Malformed(
                $"the query exceeded the Command Timeout of {_command.CommandTimeout} s; raise it, or remove it from the connection"
            ),
            NpgsqlException { InnerException: IOException or SocketException } when _isConnected => Busy("the connection was lost"),
            NpgsqlException and not PostgresException when _isConnected => Failed(e.Message),
            NpgsqlException and not PostgresException when PostgresErrors.IsOfHandshake(e) => TlsFailed(
                e.InnerException is null ? "the server does not offer TLS" : TlsReasonOf(e.InnerException)
            ),
            PostgresException denied when PostgresErrors.RequiresTls(denied) => TlsFailed(
                "the server's pg_hba.conf does not admit this client without TLS"
            ),
            PostgresException denied when PostgresErrors.RequiresCertificate(denied) => TlsFailed(
                "the server requires a valid client certificate"
            ),
            PostgresException { SqlState: PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification }
            or NpgsqlException { InnerException: null }
            and not PostgresException => Query.Malformed(
                "authentication failed; check Username, and the password, which comes from where a line -- password-from says, or else from PGPASSWORD or ~/.pgpass"
            ),
            PostgresException { SqlState: PostgresErrorCodes.InvalidCatalogName } => Query.Malformed(
                "the server has no database of the name in its connection; correct Database"
            ),
            PostgresException { SqlState: PostgresErrorCodes.SyntaxError, Routine: "exec_parse_message" } => Several(),
            PostgresException { IsTransient: true } busy => Busy(busy.MessageText),
            PostgresException told => Failed(told.MessageText),
            NpgsqlException { InnerException: { } inner } => Query.Malformed(
                $"no server answers where its connection says ({ReasonOf(inner)}); check Host and Port, and that the server runs"
            ),
            _ => Failed(e.Message),
        };

    private async Task<DbDataReader> ExecuteAsync()
    {
        if (_isUnverified)
        {
            throw Query.Malformed(
                "its server is on another machine and is not verified, so others on the network could read the password and the rows; "
                    + "add SSL Mode=VerifyFull to the connection, or SSL Mode=Prefer if you trust the network"
            );
        }

        try
        {
            await _connection.OpenAsync(Cancellation);
        }
        catch (Exception e)
            when (e is CryptographicException or AuthenticationException or FileNotFoundException or DirectoryNotFoundException)
        {
            throw TlsFailed(TlsReasonOf(e));
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            throw new NpgsqlException("Failed to connect", e);
        }

        _isConnected = true;
        if (_connection.PostgresParameters.GetValueOrDefault("is_superuser") == "on")
        {
            Query.Warn(
                TableCodes.DatabaseSuperuser.Of(
                    "The query runs as a PostgreSQL superuser, whose functions can change the server even in a read-only transaction. "
                        + "Set Username to a role that may only SELECT."
                )
            );
        }

        await using (var begin = new NpgsqlCommand("BEGIN READ ONLY; SET LOCAL DateStyle = ISO", _connection))
        {
            await begin.ExecuteNonQueryAsync(Cancellation);
        }

        _command.UnknownResultTypeList = Array.ConvertAll(await DescribeAsync(), PostgresValues.IsFetchedAsText);
        return await _command.ExecuteReaderAsync(Cancellation);
    }

    /// <summary>Gets the column types without running the query. This also stops COPY TO, which a read-only transaction allows.</summary>
    private async Task<uint[]> DescribeAsync()
    {
        // A batch command is sent unparsed, so the server accepts only one statement.
        await using var batch = new NpgsqlBatch(_connection) { BatchCommands = { new NpgsqlBatchCommand(Query.Sql) } };
        await using var columns = await batch.ExecuteReaderAsync(CommandBehavior.SchemaOnly, Cancellation);
        return columns.FieldCount > 0 ? [.. Enumerable.Range(0, columns.FieldCount).Select(columns.GetDataTypeOID)] : throw NoTable();
    }

    private InvalidDataException TlsFailed(string reason) =>
        Query.Malformed($"the TLS connection failed ({reason}); check SSL Mode, Root Certificate and SSL Certificate in its connection");

    private static string TlsReasonOf(Exception e) =>
        e switch
        {
            AuthenticationException { InnerException: null } => "the server's certificate is untrusted, expired or for another host",
            FileNotFoundException or DirectoryNotFoundException or CryptographicException =>
                "a certificate or key file is missing or invalid",
            _ => ReasonOf(e),
        };

    /// <summary>The cause, without the address that a socket error includes.</summary>
    private static string ReasonOf(Exception e) =>
        e.GetBaseException() is var cause && cause is SocketException socket
            ? new SocketException(socket.ErrorCode).Message
            : cause.Message.TrimEnd('.');
}
