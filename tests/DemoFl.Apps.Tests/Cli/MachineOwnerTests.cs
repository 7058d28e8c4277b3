using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using DemoFl.Protocol;

namespace DemoFl.Cli.Tests;

/// <summary>One loop owns each state machine. The tests read the compiled code, because a race would rarely show in a run.</summary>
public sealed class MachineOwnerTests
{
    private const BindingFlags Declared =
        BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>The coordinator's view is live, so keeping it is keeping the machine.</summary>
    private static readonly Type[] Machines =
    [
        typeof(CoordinatorMachine),
        typeof(CoordinatorView),
        typeof(NodeMachine),
        typeof(ConsensusMachine),
    ];

    private static readonly Type[] Owners =
    [
        typeof(Mesh.Consensus.ConsensusLoop),
        typeof(Coordinator.CoordinatorLoop),
        typeof(Node.NodeLoop),
    ];

    private static readonly Dictionary<short, OpCode> OpCodesByValue = typeof(OpCodes)
        .GetFields()
        .Select(field => (OpCode)field.GetValue(null)!)
        .ToDictionary(code => code.Value);

    public static TheoryData<Type> Loops => new(Owners);

    [Fact]
    public void Machine_InEveryHost_IsKeptOnlyByItsLoop()
    {
        string[] hosts = ["Coordinator", "Node", "Mesh", "Relay", "Institution", "Marketplace", "Hosting"];
        var types = hosts.SelectMany(name => Assembly.Load($"DemoFl.{name}").GetTypes());

        // A lambda may capture the view that a watcher is given for one call.
        var written = types.Where(type => !type.IsDefined(typeof(CompilerGeneratedAttribute)));
        var keepers = written.Where(type => type.GetFields(Declared).Any(IsMachine));

        Assert.Equal(Owners, keepers.OrderBy(type => type.Name, StringComparer.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Loops))]
    public void Machine_OutsideTheLoop_IsReadOnlyUnderTheLock(Type loop)
    {
        var methods = loop.GetNestedTypes(Declared).Append(loop).SelectMany(type => type.GetMembers(Declared)).OfType<MethodBase>();
        var callbacks = methods.SelectMany(ReferencesOf).Where(use => use.Code == OpCodes.Ldftn).Select(use => (MethodBase)use.Member);
        var entryPoints = loop.GetMethods(Declared).Where(method => !method.IsPrivate || method.IsVirtual).Concat(callbacks);

        var readers = entryPoints.Where(method => ReadsWithoutLock(method, loop, [])).Select(method => method.Name);

        Assert.Equal(["RunAsync"], readers.Distinct());
    }

    private static bool IsMachine(MemberInfo member) => member is FieldInfo field && Machines.Contains(field.FieldType);

    /// <summary>Follows calls within the loop's class and the classes that the compiler nests in it.</summary>
    private static bool ReadsWithoutLock(MethodBase method, Type loop, HashSet<MethodBase> visited)
    {
        bool isOfLoop = method.DeclaringType == loop || method.DeclaringType?.DeclaringType == loop;
        if (!isOfLoop || !visited.Add(method))
        {
            return false;
        }

        bool isLocked = false;
        foreach (var (_, member) in ReferencesOf(method))
        {
            if (member.DeclaringType == typeof(Lock) || member.DeclaringType == typeof(Lock.Scope))
            {
                isLocked = member.Name == nameof(Lock.EnterScope);
            }
            else if (!isLocked && (IsMachine(member) || (member is MethodBase called && ReadsWithoutLock(called, loop, visited))))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The fields and methods that a method's instructions name, in order.</summary>
    private static IEnumerable<(OpCode Code, MemberInfo Member)> ReferencesOf(MethodBase method)
    {
        var body = method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType.GetMethod("MoveNext", Declared) ?? method;
        byte[] il = body.GetMethodBody()?.GetILAsByteArray() ?? [];
        var typeArguments = body.DeclaringType!.GetGenericArguments();
        var methodArguments = body.IsGenericMethod ? body.GetGenericArguments() : null;
        int at = 0;
        while (at < il.Length)
        {
            var code = OpCodesByValue[il[at] == 0xFE ? unchecked((short)(0xFE00 | il[at + 1])) : il[at]];
            at += code.Size;
            if (code.OperandType is OperandType.InlineField or OperandType.InlineMethod)
            {
                yield return (code, body.Module.ResolveMember(BitConverter.ToInt32(il, at), typeArguments, methodArguments)!);
            }

            at += code.OperandType switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * BitConverter.ToInt32(il, at)),
                _ => 4,
            };
        }
    }
}
