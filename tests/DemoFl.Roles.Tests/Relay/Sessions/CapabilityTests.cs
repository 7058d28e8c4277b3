using Google.Protobuf.Reflection;

namespace DemoFl.Relay.Tests.Sessions;

public sealed class CapabilityTests
{
    /// <summary>These fields state a node's role in one join.</summary>
    private static readonly string[] Roles = [nameof(JoinRequest.CanLead), nameof(JoinRequest.Looks), nameof(JoinRequest.WithoutData)];

    [Fact]
    public void JoinRequest_EveryBooleanButTheRoles_IsOneCapability()
    {
        var booleans = JoinRequest.Descriptor.Fields.InDeclarationOrder().Where(field => field.FieldType == FieldType.Bool);
        foreach (var field in booleans.ExceptBy(Roles, field => field.PropertyName))
        {
            var request = new JoinRequest();
            field.Accessor.SetValue(request, true);

            var declared = JoinCapabilities.FromWire(request);
            var written = new JoinRequest();
            JoinCapabilities.Put(written, declared);

            Assert.Equal(field.PropertyName, declared.ToString());
            Assert.Equal(request, written);
        }
    }
}
