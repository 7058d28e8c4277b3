using System.Text.Json.Serialization;
using DemoFl.Marketplace.Members;

namespace DemoFl.Marketplace.Pages;

/// <summary>JSON serialisation of the member's REST API.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    Converters = [typeof(JsonStringEnumConverter<RequestState>)]
)]
[JsonSerializable(typeof(StateView))]
[JsonSerializable(typeof(SessionView))]
[JsonSerializable(typeof(DraftView))]
[JsonSerializable(typeof(OfferView))]
[JsonSerializable(typeof(ModelView))]
[JsonSerializable(typeof(IdView))]
[JsonSerializable(typeof(SignInRequest))]
[JsonSerializable(typeof(SignUpRequest))]
[JsonSerializable(typeof(PasskeyRequest))]
[JsonSerializable(typeof(ShareTableRequest))]
[JsonSerializable(typeof(OrderRequest))]
[JsonSerializable(typeof(OrderCheckRequest))]
[JsonSerializable(typeof(OrderCheckView))]
[JsonSerializable(typeof(PreviewRequest))]
[JsonSerializable(typeof(PreviewView))]
[JsonSerializable(typeof(PasswordRequest))]
[JsonSerializable(typeof(PersonView[]))]
[JsonSerializable(typeof(ScoresView))]
[JsonSerializable(typeof(RulesView))]
[JsonSerializable(typeof(TableView))]
[JsonSerializable(typeof(Complaint))]
[JsonSerializable(typeof(List<PageUser>))]
internal sealed partial class PageJson : JsonSerializerContext;
