using Parquet;
using Parquet.Meta;
using Encoding = Parquet.Meta.Encoding;

namespace DemoFl.Tables;

/// <summary>A page header: its type, its size uncompressed and in the file, and how its cells are encoded.</summary>
internal sealed record PageInfo(PageType Type, int Bytes, int StoredBytes)
{
    /// <summary>Field ids of the nested headers in parquet.thrift's <c>PageHeader</c>.</summary>
    private const int Top = ThriftStruct.Top,
        DataV1 = 5,
        Dictionary = 7,
        DataV2 = 8;

    /// <summary>Number of values and nulls.</summary>
    public int Cells { get; private init; }

    public Encoding Encoding { get; private init; }

    public Encoding LevelEncoding { get; private init; } = Encoding.RLE;

    /// <summary>Size of the definition levels in a version 2 page.</summary>
    public int DefinitionBytes { get; private init; }

    /// <summary>Size of the repetition levels in a version 2 page.</summary>
    public int RepetitionBytes { get; private init; }

    public bool IsCompressed { get; private init; } = true;

    /// <summary>The <see cref="PageChecksum"/>; null if the writer stored none.</summary>
    public uint? Checksum { get; private init; }

    public static PageInfo Read(BinaryReader file)
    {
        var fields = ThriftStruct.Read(file);
        var page = new PageInfo((PageType)Field(Top, 1), Field(Top, 2), Field(Top, 3))
        {
            Checksum = fields.TryGetValue((Top, 4), out long crc) ? unchecked((uint)crc) : null,
        };
        return page.Type switch
        {
            _ when page.StoredBytes > file.BaseStream.Length => throw Corrupt(),
            _ when page.Bytes > TableLimits.MaxBytesAtAnyRatio => throw new ParquetException("a page exceeds the limit of 1 GiB"),
            PageType.DICTIONARY_PAGE => page with { Cells = Field(Dictionary, 1) },
            PageType.DATA_PAGE => page with
            {
                Cells = Field(DataV1, 1),
                Encoding = (Encoding)Field(DataV1, 2),
                LevelEncoding = (Encoding)Field(DataV1, 3),
            },
            PageType.DATA_PAGE_V2 => page with
            {
                Cells = Field(DataV2, 1),
                Encoding = (Encoding)Field(DataV2, 4),
                DefinitionBytes = Field(DataV2, 5),
                RepetitionBytes = Field(DataV2, 6),
                IsCompressed = fields.GetValueOrDefault((DataV2, 7), 1) == 1,
            },
            _ => page,
        };

        int Field(int parent, int id) =>
            fields.GetValueOrDefault((parent, id), -1) is >= 0 and var value ? checked((int)value) : throw Corrupt();
    }

    private static ParquetException Corrupt() => new("a page header is corrupt");
}
