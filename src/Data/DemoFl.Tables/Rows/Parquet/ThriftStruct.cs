using Parquet;

namespace DemoFl.Tables;

/// <summary>Reads structs without lists in Thrift's compact protocol, for which Parquet.Net has no public reader.</summary>
internal static class ThriftStruct
{
    /// <summary>The parent of the outermost struct's fields.</summary>
    public const int Top = 0;

    private const int MaxDepth = 8;

    /// <summary>Returns the integers and booleans of the top two levels by field id.</summary>
    public static Dictionary<(int Parent, int Id), long> Read(BinaryReader file)
    {
        var fields = new Dictionary<(int, int), long>();
        ReadStruct(file, Top, depth: 0, fields);
        return fields;
    }

    private static void ReadStruct(BinaryReader file, int parent, int depth, Dictionary<(int, int), long> fields)
    {
        const int True = 1,
            False = 2,
            Int16 = 4,
            Int64 = 6,
            Binary = 8,
            Struct = 12;
        for (int id = 0, header; (header = file.ReadByte()) != 0; )
        {
            id = header >> 4 == 0 ? (int)PageCursor.ZigZag(file.Read7BitEncodedInt64()) : id + (header >> 4);
            switch (header & 15)
            {
                case True or False:
                    fields[(parent, id)] = (header & 15) == True ? 1 : 0;
                    break;
                case >= Int16 and <= Int64:
                    fields[(parent, id)] = PageCursor.ZigZag(file.Read7BitEncodedInt64());
                    break;
                case Binary:
                    file.BaseStream.Seek((uint)file.Read7BitEncodedInt(), SeekOrigin.Current);
                    break;
                case Struct when depth < MaxDepth:
                    ReadStruct(file, id, depth + 1, depth == 0 ? fields : []);
                    break;
                default:
                    throw new ParquetException("a header is corrupt");
            }
        }
    }
}
