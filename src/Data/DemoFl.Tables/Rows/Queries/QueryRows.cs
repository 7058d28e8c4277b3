using System.Data.Common;

namespace DemoFl.Tables;

/// <summary>Streams a query's result set, header first, in constant memory.</summary>
internal sealed class QueryRows : IRowSource
{
    private readonly QuerySession _session;
    private readonly DbDataReader _answer;
    private int _line;

    /// <exception cref="InvalidDataException">The file is invalid, or the query fails.</exception>
    public QueryRows(string path, CancellationToken cancellation)
    {
        _session = QueryFile.Read(path).Connect(cancellation);
        try
        {
            _answer = _session.Ask();
        }
        catch
        {
            _session.Dispose();
            throw;
        }
    }

    public bool? HasNames => true;

    public bool Read(Row row)
    {
        row.Begin(++_line);
        if (_line > 1)
        {
            return _session.Read(_answer, row);
        }

        for (int i = 0; i < _answer.FieldCount; i++)
        {
            row.Add(_answer.GetName(i));
        }

        return true;
    }

    public void Dispose() => _session.Dispose();
}
