namespace DemoFl.Trees;

/// <summary>Streaming writer for XGBoost's model formats, JSON and UBJSON.</summary>
internal interface IModelWriter
{
    void BeginObject();

    void EndObject();

    /// <summary>Writes a property name.</summary>
    void Name(string name);

    void BeginArray(int length);

    void EndArray();

    void Text(string value);

    /// <summary>Writes one integer in an untyped array.</summary>
    void Integer(long value);

    void Floats(IReadOnlyCollection<float> values);

    /// <summary>Writes an int32 array.</summary>
    void Integers(IReadOnlyCollection<int> values);

    /// <summary>Writes an int64 array.</summary>
    void Longs(IReadOnlyCollection<long> values);

    /// <summary>Writes a uint8 array.</summary>
    void Bytes(IReadOnlyCollection<byte> values);
}
