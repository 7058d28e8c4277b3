using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace DemoFl.Trees;

/// <summary>XGBoost's JSON.</summary>
internal sealed class JsonModelWriter(Stream stream) : IModelWriter, IDisposable
{
    private readonly Utf8JsonWriter _json = new(stream, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    public void Dispose() => _json.Dispose();

    public void BeginObject() => _json.WriteStartObject();

    public void EndObject() => _json.WriteEndObject();

    public void Name(string name) => _json.WritePropertyName(name);

    public void BeginArray(int length) => _json.WriteStartArray();

    public void EndArray() => _json.WriteEndArray();

    public void Text(string value) => _json.WriteStringValue(value);

    public void Integer(long value) => _json.WriteNumberValue(value);

    public void Floats(IReadOnlyCollection<float> values)
    {
        _json.WriteStartArray();
        foreach (float value in values)
        {
            // XGBoost parses a number without a decimal point as an integer and rejects it here.
            string text = value.ToString("R", CultureInfo.InvariantCulture);
            _json.WriteRawValue(text.AsSpan().IndexOfAny(".E") < 0 ? text + ".0" : text);
        }

        _json.WriteEndArray();
    }

    public void Integers(IReadOnlyCollection<int> values) => Numbers(values, value => _json.WriteNumberValue(value));

    public void Longs(IReadOnlyCollection<long> values) => Numbers(values, value => _json.WriteNumberValue(value));

    public void Bytes(IReadOnlyCollection<byte> values) => Numbers(values, value => _json.WriteNumberValue(value));

    private void Numbers<T>(IReadOnlyCollection<T> values, Action<T> write)
    {
        _json.WriteStartArray();
        foreach (var value in values)
        {
            write(value);
        }

        _json.WriteEndArray();
    }
}
