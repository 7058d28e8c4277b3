using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Grpc.Core;

namespace DemoFl.Cli.Tests;

/// <summary>
/// No gRPC response is parsed unchecked. Verified on the compiled assemblies: code that neither creates a client on a channel nor obtains a
/// channel's invoker can only use <see cref="Wire.GuardedInvoker"/>.
/// </summary>
public sealed class GuardedClientTests
{
    [Theory]
    [InlineData("DemoFl.Relay")]
    [InlineData("DemoFl.Mesh")]
    [InlineData("DemoFl.Node")]
    [InlineData("DemoFl.Institution")]
    [InlineData("demofl")]
    public void Client_InTheProduct_IsNeverOnABareChannel(string assembly) => Assert.Empty(BareClients(Assembly.Load(assembly)));

    [Fact]
    public void BareClients_WhereThereIsOne_AreFound()
    {
        Assert.Contains(BareClients(typeof(GuardedClientTests).Assembly), m => m.DeclaringType == typeof(V1.Jobs.JobsClient));
        Assert.Contains(BareClients(typeof(GuardedClientTests).Assembly), m => m.Name == nameof(ChannelBase.CreateCallInvoker));
    }

    /// <summary>The methods by which an assembly obtains a client or invoker directly from a channel.</summary>
    private static IEnumerable<MethodBase> BareClients(Assembly assembly)
    {
        using var file = new PEReader(File.OpenRead(assembly.Location));
        var metadata = file.GetMetadataReader();
        return
        [
            .. metadata
                .MemberReferences.Where(r =>
                    metadata.GetMemberReference(r) is var member
                    && member.Parent.Kind == HandleKind.TypeReference
                    && member.GetKind() == MemberReferenceKind.Method
                )
                .Select(r => assembly.ManifestModule.ResolveMethod(System.Reflection.Metadata.Ecma335.MetadataTokens.GetToken(r))!)
                .Where(m =>
                    m.Name == nameof(ChannelBase.CreateCallInvoker)
                    || (Array.Exists(m.GetParameters(), p => p.ParameterType.IsAssignableTo(typeof(ChannelBase))) && MakesCalls(m))
                ),
        ];
    }

    /// <summary>Whether the method is a client constructor or returns an invoker.</summary>
    private static bool MakesCalls(MethodBase method) =>
        method is ConstructorInfo
            ? method.DeclaringType!.IsSubclassOf(typeof(ClientBase))
            : method is MethodInfo { ReturnType: var made } && made.IsAssignableTo(typeof(CallInvoker));

    private static (V1.Jobs.JobsClient Client, CallInvoker Invoker) Bare(ChannelBase channel) =>
        (new V1.Jobs.JobsClient(channel), channel.CreateCallInvoker());
}
