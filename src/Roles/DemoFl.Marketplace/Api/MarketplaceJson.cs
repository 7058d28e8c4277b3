using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using DemoFl.Market;

namespace DemoFl.Marketplace;

/// <summary>JSON serialisation of the market's API and stored state.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    AllowOutOfOrderMetadataProperties = true,
    MaxDepth = 32,
    Converters = [typeof(NumberJson), typeof(AccountJson)]
)]
[JsonSerializable(typeof(MarketFacts))]
[JsonSerializable(typeof(MemberFacts))]
[JsonSerializable(typeof(SharedTable))]
[JsonSerializable(typeof(IReadOnlyList<SharedTable>))]
[JsonSerializable(typeof(SalesNews))]
[JsonSerializable(typeof(OrderedSale))]
[JsonSerializable(typeof(Refusal))]
[JsonSerializable(typeof(SignedText))]
[JsonSerializable(typeof(IReadOnlyList<AskedQuestion>))]
[JsonSerializable(typeof(SaleAnswer))]
[JsonSerializable(typeof(SealedModel))]
[JsonSerializable(typeof(Complaint))]
[JsonSerializable(typeof(SaleFacts))]
[JsonSerializable(typeof(SaleProgress))]
[JsonSerializable(typeof(Dictionary<Account, string>))]
[JsonSerializable(typeof(JsonObject))]
internal sealed partial class MarketplaceJson : JsonSerializerContext;
