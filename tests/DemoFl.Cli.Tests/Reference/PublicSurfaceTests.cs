using System.ComponentModel;
using System.Reflection;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>A public type is either meant for users or hidden from IntelliSense. A nested type goes with the type around it.</summary>
public sealed class PublicSurfaceTests
{
    [Fact]
    public void PublicType_NotDocumented_IsHidden()
    {
        Type[] visible = [.. CSharpPage.PublicTypes.Except(SignatureTypes.ForUsers()).Where(type => !IsHidden(type))];
        Assert.True(
            visible is [],
            $"Make these types internal, list them in {nameof(CSharpPage)}, or mark them [EditorBrowsable(EditorBrowsableState.Never)]: "
                + string.Join<Type>(", ", visible)
        );
    }

    [Fact]
    public void PublicType_ReachableFromADocumentedOne_IsVisible() =>
        Assert.All(SignatureTypes.ForUsers(), type => Assert.False(IsHidden(type)));

    [Fact]
    public void PublicType_InADocumentedSignature_HasASection()
    {
        string page = CSharpPage.WriteSdk() + CSharpPage.WriteLibraries();
        Assert.All(SignatureTypes.ForUsers(), type =>
            Assert.Contains($"### {type.Name.Split('`')[0]}\n\nNamespace `{type.Namespace}`", page, StringComparison.Ordinal)
        );
    }

    private static bool IsHidden(Type type) =>
        type.GetCustomAttribute<EditorBrowsableAttribute>(inherit: false)?.State == EditorBrowsableState.Never;
}
