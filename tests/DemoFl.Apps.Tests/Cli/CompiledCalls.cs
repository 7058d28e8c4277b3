using System.Reflection;
using System.Reflection.Emit;

namespace DemoFl.Cli.Tests;

/// <summary>Reads from the IL which methods call which. A lambda, local function or state machine counts as its enclosing method.</summary>
internal static class CompiledCalls
{
    private const BindingFlags Declared =
        BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    private const byte TwoBytePrefix = 0xFE;

    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes)
        .GetFields()
        .Select(field => (OpCode)field.GetValue(null)!)
        .ToDictionary(code => code.Value);

    /// <summary>The callers of each method, both as <c>Type.Method</c>.</summary>
    public static ILookup<string, string> In(IEnumerable<Type> types)
    {
        var calls =
            from type in types
            from method in type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared))
            from callee in CalleesOf(method)
            where callee is not ConstructorInfo { DeclaringType.Name: ['<', ..] }
            select (Callee: NameOf(callee), Caller: NameOf(method));
        return calls.Distinct().Where(call => call.Callee != call.Caller).ToLookup(call => call.Callee, call => call.Caller);
    }

    private static string NameOf(MethodBase method)
    {
        string name = SourceName(method.Name) ?? method.Name;
        var type = method.DeclaringType!;
        for (; type is { Name: ['<', ..], DeclaringType: not null }; type = type.DeclaringType)
        {
            name = SourceName(type.Name) ?? name;
        }

        return $"{type.Name}.{name}";
    }

    /// <summary>The method in a generated name such as <c>&lt;Send&gt;d__3</c>; null if it has none.</summary>
    private static string? SourceName(string name)
    {
        string inner = name.TrimStart('<').Split('>')[0];
        return name.StartsWith('<') && inner is not "" ? inner : null;
    }

    private static IEnumerable<MethodBase> CalleesOf(MethodBase method)
    {
        byte[] il = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        var ofType = method.DeclaringType!.GetGenericArguments();
        var ofMethod = method.IsGenericMethod ? method.GetGenericArguments() : null;
        for (int at = 0; at < il.Length; )
        {
            var code = Codes[il[at] == TwoBytePrefix ? (short)((il[at] << 8) | il[at + 1]) : il[at]];
            at += code.Size;
            if (code.OperandType == OperandType.InlineMethod)
            {
                yield return method.Module.ResolveMethod(BitConverter.ToInt32(il, at), ofType, ofMethod)!;
            }

            at += code.OperandType switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 * (1 + BitConverter.ToInt32(il, at)),
                _ => 4,
            };
        }
    }
}
