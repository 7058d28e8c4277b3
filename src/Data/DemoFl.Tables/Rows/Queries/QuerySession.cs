using System.Data.Common;

namespace DemoFl.Tables;

/// <summary>A read-only database connection for one query.</summary>
internal abstract class QuerySession(QueryFile query, CancellationToken cancellation) : IDisposable
{
    /// <summary>Maximum characters quoted from a database error.</summary>
    private const int MostLetters = 300;

    protected QueryFile Query { get; } = query;

    protected CancellationToken Cancellation { get; } = cancellation;

    /// <summary>Executes the query and streams its rows.</summary>
    /// <exception cref="InvalidDataException">The query fails or returns no result set.</exception>
    public DbDataReader Ask() => Guarded(Execute);

    /// <summary>Adds the cells of the next row; false at the end.</summary>
    /// <exception cref="InvalidDataException">The query fails.</exception>
    public bool Read(DbDataReader answer, Row row) =>
        Guarded(() =>
        {
            bool hasRow = answer.ReadAsync(Cancellation).GetAwaiter().GetResult();
            for (int i = 0; hasRow && i < answer.FieldCount; i++)
            {
                AddCell(row, answer, i);
            }

            if (!hasRow)
            {
                RequireConsistent();
            }

            return hasRow;
        });

    /// <summary>Runs a database operation and translates its errors, omitting the connection string.</summary>
    /// <exception cref="InvalidDataException">The operation failed.</exception>
    private T Guarded<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception e) when (e is DbException or InvalidCastException or OverflowException)
        {
            Cancellation.ThrowIfCancellationRequested();

            // No inner exception: it may quote the connection string, and logs would print it.
            throw Explained(e);
        }
    }

    public abstract void Dispose();

    protected abstract DbDataReader Execute();

    /// <summary>Checks, after the last row, that all rows came from one state of the database.</summary>
    protected virtual void RequireConsistent() { }

    protected virtual void AddCell(Row row, DbDataReader answer, int column) =>
        CellValue.Add(
            row,
            answer.GetValue(column) switch
            {
                var value and (IConvertible or Guid) => value,
                var other => throw Query.Malformed(
                    $"column '{answer.GetName(column)}' is of the type {other.GetType().Name}, which is not read; select it as a number or text"
                ),
            }
        );

    /// <summary>Translates a database error into its cause and fix.</summary>
    protected abstract InvalidDataException Explained(Exception e);

    protected InvalidDataException NoTable() => Query.Malformed("the query returns no table; write one that does, as SELECT does");

    protected InvalidDataException Several() => Query.Malformed("there are several statements; leave the one that returns the table");

    protected InvalidDataException Busy(string reason) => Query.Malformed($"the database cannot answer now ({reason}); try again later");

    protected InvalidDataException Failed(string reason) =>
        Query.Malformed(
            $"the query fails: {(reason.Length <= MostLetters ? reason : reason[..MostLetters] + "...").TrimEnd('.')}; correct it"
        );
}
