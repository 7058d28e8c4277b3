using System.Reflection;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>Finds the documented types, and all that their signatures lead to.</summary>
internal static class SignatureTypes
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    public static HashSet<Type> ForUsers()
    {
        var reached = new HashSet<Type>();
        var open = new Queue<Type>(CSharpPage.DocumentedTypes);
        while (open.TryDequeue(out var type))
        {
            if (CSharpPage.PublicTypes.Contains(type) && reached.Add(type))
            {
                SignaturesOf(type).SelectMany(PartsOf).ToList().ForEach(open.Enqueue);
            }
        }

        return reached;
    }

    /// <summary>The base types, and the types of public and protected members, including accessors.</summary>
    private static IEnumerable<Type> SignaturesOf(Type type)
    {
        MethodBase[] methods =
        [
            .. type.GetMembers(Declared).OfType<MethodBase>().Where(m => m.IsPublic || m.IsFamily || m.IsFamilyOrAssembly),
        ];
        var fields = type.GetFields(Declared).Where(f => f.IsPublic || f.IsFamily || f.IsFamilyOrAssembly);
        return type.GetInterfaces()
            .Append(type.BaseType ?? typeof(object))
            .Concat(fields.Select(f => f.FieldType))
            .Concat(methods.SelectMany(m => m.GetParameters()).Select(p => p.ParameterType))
            .Concat(methods.OfType<MethodInfo>().Select(m => m.ReturnType))
            .Concat(type.GetNestedTypes().SelectMany(SignaturesOf));
    }

    /// <summary>The top-level types that a program names in order to write this one.</summary>
    private static IEnumerable<Type> PartsOf(Type type)
    {
        if (type.IsConstructedGenericType)
        {
            return type.GenericTypeArguments.Append(type.GetGenericTypeDefinition()).SelectMany(PartsOf);
        }

        var named = type.GetElementType() ?? type.DeclaringType;
        return named is null ? [type] : PartsOf(named);
    }
}
