using System.Collections.Immutable;

namespace DemoFl.Tables;

/// <summary>Maps a column of one owner's file to a schema field.</summary>
internal sealed record FieldMapping
{
    /// <summary>The identity mapping.</summary>
    public static FieldMapping Same { get; } = new();

    /// <summary>The column's name in the file; null if it is the field's.</summary>
    public string? Column { get; init; }

    /// <summary>Unit conversion: schema value = file value * factor + offset.</summary>
    public double Factor { get; init; } = 1;

    /// <summary>Added after multiplying by the factor.</summary>
    public double Offset { get; init; }

    /// <summary>Maps cell values to the schema's categories.</summary>
    public ImmutableSortedDictionary<string, string> Codes { get; init; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>The file's missing-value markers.</summary>
    public ImmutableArray<string> Missing { get; init; } = [];

    /// <summary>Whether dates are month-first, as in 12/31/2017; null to infer it.</summary>
    public bool? MonthFirst { get; init; }

    /// <summary>The <see cref="DateFormat"/> of the file's dates, or null.</summary>
    internal string? Format { get; init; }

    /// <summary>The currency or unit in the file's cells, if it is not the field's.</summary>
    internal string? Symbol { get; init; }

    /// <summary>How values beyond a detection limit are read; null if they violate the schema.</summary>
    internal CensoredValues? Censored { get; init; }

    /// <summary>Whether the owner has confirmed that the column's doubtful values are meant as they are read.</summary>
    internal bool IsAsWritten { get; init; }

    internal bool Converts => Factor != 1 || Offset != 0;

    /// <summary>Whether a cell that is valid without this entry can have another value with it.</summary>
    internal bool ChangesValues => Converts || !Codes.IsEmpty || !Missing.IsEmpty || MonthFirst is not null || Format is not null;
}
