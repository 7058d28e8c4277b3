using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Tables;

namespace DemoFl.Tests;

/// <summary>Records an owner's acceptance of how a schema reads some fields, as <c>demofl data check</c> does.</summary>
internal static class AcceptedReadings
{
    public static void Add(OwnerTableSource source, TableSchema schema, IReadOnlyList<int> fields)
    {
        using var rows = source.Open(schema, fields);
        ReadingPins.Accept(source.Book, fields.Select(rows.ReadingOf).OfType<ColumnReading>());
    }
}
