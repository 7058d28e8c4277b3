using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace DemoFl.Market;

/// <summary>JSON serialisation of market documents.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    AllowOutOfOrderMetadataProperties = true,
    MaxDepth = 32,
    Converters = [typeof(NumberJson), typeof(AccountJson)]
)]
[JsonSerializable(typeof(ModelRequest))]
[JsonSerializable(typeof(OwnerConsent))]
[JsonSerializable(typeof(SaleTerms))]
[JsonSerializable(typeof(SaleQuestion))]
[JsonSerializable(typeof(SaleAnswer))]
[JsonSerializable(typeof(SealedModel))]
[JsonSerializable(typeof(SaleProgress))]
[JsonSerializable(typeof(BuyerMemory))]
internal sealed partial class MarketJson : JsonSerializerContext;

/// <summary>Serialises large integers as Base64.</summary>
internal sealed class NumberJson : JsonConverter<BigInteger>
{
    /// <inheritdoc/>
    public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.GetBytesFromBase64(), isBigEndian: true);

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options)
    {
        writer.WriteBase64StringValue(value.ToByteArray(isBigEndian: true));
    }
}

/// <summary>Serialises amounts as decimal strings, since many JSON readers lack large integers.</summary>
internal sealed class DecimalJson : JsonConverter<BigInteger>
{
    /// <inheritdoc/>
    public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        BigInteger.TryParse(reader.GetString(), NumberStyles.None, CultureInfo.InvariantCulture, out var money)
            ? money
            : throw new JsonException("An amount must be an integer in quotes.");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options)
    {
        writer.WriteStringValue(value.ToString(CultureInfo.InvariantCulture));
    }
}

/// <summary>Serialises accounts as addresses.</summary>
internal sealed class AccountJson : JsonConverter<Account>
{
    /// <inheritdoc/>
    public override Account Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetString() is { } text && Account.Is(text)
            ? new Account(text)
            : throw new JsonException("An account is 0x and 40 hexadecimal digits.");

    /// <inheritdoc/>
    public override Account ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Read(ref reader, typeToConvert, options);

    /// <inheritdoc/>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, Account value, JsonSerializerOptions options)
    {
        writer.WritePropertyName(value.Address);
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, Account value, JsonSerializerOptions options)
    {
        writer.WriteStringValue(value.Address);
    }
}
