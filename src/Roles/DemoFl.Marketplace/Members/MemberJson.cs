using System.Text.Json.Serialization;
using DemoFl.Market;

namespace DemoFl.Marketplace.Members;

/// <summary>JSON serialisation of a member's stored state.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    AllowOutOfOrderMetadataProperties = true,
    Converters = [typeof(NumberJson), typeof(AccountJson)]
)]
[JsonSerializable(typeof(OwnTable))]
[JsonSerializable(typeof(AgreedSale))]
[JsonSerializable(typeof(OwnOrder))]
internal sealed partial class MemberJson : JsonSerializerContext;
