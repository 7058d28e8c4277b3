using DemoFl.Protocol;
using DemoFl.V1;
using Google.Protobuf.Reflection;

namespace DemoFl.Wire;

/// <summary>Maps each of the <see cref="Capabilities"/> to the field of the same name in a <see cref="JoinRequest"/>.</summary>
internal static class JoinCapabilities
{
    private static readonly Dictionary<Capabilities, IFieldAccessor> Fields = Enum.GetValues<Capabilities>()
        .Where(capability => capability != Capabilities.None)
        .ToDictionary(capability => capability, FieldOf);

    public static Capabilities FromWire(JoinRequest request)
    {
        var declared = Capabilities.None;
        foreach (var (capability, field) in Fields)
        {
            declared = declared.With(capability, (bool)field.GetValue(request));
        }

        return declared;
    }

    public static void Put(JoinRequest request, Capabilities declared)
    {
        foreach (var (capability, field) in Fields)
        {
            field.SetValue(request, declared.Has(capability));
        }
    }

    private static IFieldAccessor FieldOf(Capabilities capability) =>
        JoinRequest.Descriptor.Fields.InDeclarationOrder().Single(field => field.PropertyName == capability.ToString()).Accessor;
}
