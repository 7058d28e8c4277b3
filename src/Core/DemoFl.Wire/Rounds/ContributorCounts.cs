using DemoFl.Protocol;
using Google.Protobuf.Collections;

namespace DemoFl.Wire;

/// <summary>Maps a count of contributors to and from its message. Null maps to null.</summary>
internal static class ContributorCounts
{
    /// <summary>More than a table has inputs.</summary>
    private const int MaxFigures = 1 << 17;

    public static V1.ContributorCount? ToWire(ContributorCount? value) =>
        value is null
            ? null
            : new()
            {
                Shown = { value.Shown.Select(figure => (uint)figure) },
                Withheld = { value.Withheld.Select(figure => (uint)figure) },
            };

    /// <exception cref="WireFormatException">A field is out of bounds.</exception>
    public static ContributorCount? FromWire(V1.ContributorCount? value) =>
        value is null
            ? null
            : new() { Shown = Figures(value.Shown, "contributors.shown"), Withheld = Figures(value.Withheld, "contributors.withheld") };

    private static ValueList<int> Figures(RepeatedField<uint> figures, string field) =>
        new(Field.List(figures, field, MaxFigures, figure => Field.Int(figure, field, MaxFigures)));
}
