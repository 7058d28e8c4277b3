using Npgsql;

namespace DemoFl.Tables;

/// <summary>Npgsql and PostgreSQL have no error codes for TLS, so its failures are recognised by their text.</summary>
internal static class PostgresErrors
{
    public static bool IsOfHandshake(Exception error) => error.Message.Contains("SSL", StringComparison.Ordinal);

    public static bool RequiresTls(PostgresException error) =>
        error is { SqlState: PostgresErrorCodes.InvalidAuthorizationSpecification, MessageText: var text }
        && (text.EndsWith("no encryption", StringComparison.Ordinal) || text.EndsWith("SSL off", StringComparison.Ordinal));

    public static bool RequiresCertificate(PostgresException error) =>
        error.SqlState == PostgresErrorCodes.InvalidAuthorizationSpecification
        && error.MessageText.Contains("certificate", StringComparison.Ordinal);
}
