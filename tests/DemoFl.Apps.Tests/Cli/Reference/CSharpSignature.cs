using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>Formats reflected members in C# syntax.</summary>
internal static class CSharpSignature
{
    private static readonly Dictionary<Type, string> Keywords = new()
    {
        [typeof(void)] = "void",
        [typeof(bool)] = "bool",
        [typeof(byte)] = "byte",
        [typeof(int)] = "int",
        [typeof(uint)] = "uint",
        [typeof(long)] = "long",
        [typeof(ulong)] = "ulong",
        [typeof(float)] = "float",
        [typeof(double)] = "double",
        [typeof(string)] = "string",
        [typeof(object)] = "object",
    };

    /// <summary>The public members written in a type's source, by kind and in source order.</summary>
    public static IEnumerable<MemberInfo> MembersOf(Type type) =>
        type.GetMembers(BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly)
            .Where(member =>
                member is ConstructorInfo or FieldInfo { IsSpecialName: false } or PropertyInfo or MethodInfo { IsSpecialName: false }
            )
            .Where(member => !member.IsDefined(typeof(CompilerGeneratedAttribute)))
            .OrderBy(member => (member is not ConstructorInfo, member is MethodInfo, member.MetadataToken));

    public static string Of(MemberInfo member) =>
        member switch
        {
            ConstructorInfo constructor => $"new({Parameters(constructor)})",
            MethodInfo method =>
                $"{Static(method.IsStatic)}{TypeOf(method.ReturnParameter)} {method.Name}({This(method)}{Parameters(method)})",
            FieldInfo { DeclaringType.IsEnum: true } choice => choice.Name,
            FieldInfo field =>
                $"{(field.IsLiteral ? "const " : Static(field.IsStatic))}{Name(new NullabilityInfoContext().Create(field))} {field.Name}",
            _ => Property((PropertyInfo)member),
        };

    private static string Property(PropertyInfo property)
    {
        string modifier = property.IsDefined(typeof(RequiredMemberAttribute)) ? "required " : Static(property.GetAccessors()[0].IsStatic);
        string name = property.GetIndexParameters() is [] ? property.Name : $"this[{Parameters(property.GetMethod!)}]";
        string getter = property.GetGetMethod() is null ? "" : " get;";
        string setter;
        if (property.GetSetMethod() is not { } set)
        {
            setter = "";
        }
        else if (set.ReturnParameter.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit)))
        {
            setter = " init;";
        }
        else
        {
            setter = " set;";
        }

        return $"{modifier}{Name(new NullabilityInfoContext().Create(property), property.GetCustomAttribute<TupleElementNamesAttribute>())} {name} {{{getter}{setter} }}";
    }

    private static string This(MethodInfo method) => method.IsDefined(typeof(ExtensionAttribute)) ? "this " : "";

    private static string Static(bool isStatic) => isStatic ? "static " : "";

    private static string Parameters(MethodBase method) =>
        string.Join(
            ", ",
            method
                .GetParameters()
                .Select(p => $"{(p.IsOut ? "out " : "")}{TypeOf(p)} {p.Name}{(p.HasDefaultValue ? $" = {Literal(p.DefaultValue)}" : "")}")
        );

    private static string Literal(object? value) =>
        value switch
        {
            null => "default",
            bool truth => truth ? "true" : "false",
            string text => $"\"{text}\"",
            _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
        };

    private static string TypeOf(ParameterInfo parameter) =>
        Name(new NullabilityInfoContext().Create(parameter), parameter.GetCustomAttribute<TupleElementNamesAttribute>());

    private static string Name(NullabilityInfo info, TupleElementNamesAttribute? tuple = null)
    {
        var type = info.Type.IsByRef ? info.Type.GetElementType()! : info.Type;
        type = Nullable.GetUnderlyingType(type) ?? type;
        bool isTuple = type.IsAssignableTo(typeof(ITuple));
        var parts = info.GenericTypeArguments.Select(
            (a, i) => isTuple ? $"{Name(a)} {tuple?.TransformNames[i]}".TrimEnd() : Name(a, tuple)
        );
        string arguments = string.Join(", ", parts);
        string name;
        if (type.IsArray)
        {
            name = $"{Name(info.ElementType!)}[]";
        }
        else if (isTuple)
        {
            name = $"({arguments})";
        }
        else if (type.IsGenericType)
        {
            name = $"{type.Name.Split('`')[0]}<{arguments}>";
        }
        else
        {
            name = Keywords.GetValueOrDefault(type, type.Name);
        }

        return info is { ReadState: NullabilityState.Nullable } or { WriteState: NullabilityState.Nullable } ? $"{name}?" : name;
    }
}
