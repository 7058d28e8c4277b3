using System.Collections.Concurrent;
using System.Reflection;
using System.Xml.Linq;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>Reads summaries from the XML documentation beside an assembly.</summary>
internal static class DocComments
{
    private static readonly ConcurrentDictionary<Assembly, ILookup<string, XElement>> Files = new();

    /// <summary>A member's summary as one line of Markdown.</summary>
    public static string Summary(MemberInfo member)
    {
        var comments = Files.GetOrAdd(member.Module.Assembly, Load);
        var comment = comments[IdOf(member)].FirstOrDefault();
        var inherited = comments[comment?.Element("inheritdoc")?.Attribute("cref")?.Value ?? ""].FirstOrDefault();
        if ((comment?.Element("summary") ?? inherited?.Element("summary")) is not { } summary)
        {
            var contract = member.DeclaringType?.GetInterfaces().FirstOrDefault(i => i.GetMember(member.Name).Length > 0);
            return contract is null ? "" : $"Implements `{contract.Name.Split('`')[0]}`.";
        }

        // A primary constructor repeats its type's summary.
        string text = string.Join(' ', Markdown(summary).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        return member is ConstructorInfo && text == Summary(member.DeclaringType!) ? "" : text;
    }

    private static ILookup<string, XElement> Load(Assembly assembly) =>
        XDocument
            .Load(Path.ChangeExtension(assembly.Location, ".xml"), LoadOptions.PreserveWhitespace)
            .Descendants("member")
            .ToLookup(m => m.Attribute("name")!.Value);

    /// <summary>The documentation ID (C# specification, annex D.4).</summary>
    private static string IdOf(MemberInfo member) =>
        member switch
        {
            Type type => $"T:{NameOf(type)}",
            MethodBase method => $"M:{NameOf(method.DeclaringType!)}.{method.Name.Replace('.', '#')}"
                + (method.GetParameters() is { Length: > 0 } all ? $"({string.Join(',', all.Select(p => NameOf(p.ParameterType)))})" : ""),
            PropertyInfo indexer when indexer.GetIndexParameters() is [_, ..] all =>
                $"P:{NameOf(member.DeclaringType!)}.Item({string.Join(',', all.Select(p => NameOf(p.ParameterType)))})",
            _ => $"{(member is FieldInfo ? 'F' : 'P')}:{NameOf(member.DeclaringType!)}.{member.Name}",
        };

    private static string NameOf(Type type) =>
        type.HasElementType ? NameOf(type.GetElementType()!) + (type.IsByRef ? "@" : "[]")
        : type.IsConstructedGenericType
            ? $"{PlainNameOf(type.GetGenericTypeDefinition()).Split('`')[0]}"
                + $"{{{string.Join(',', type.GenericTypeArguments.Select(NameOf))}}}"
        : PlainNameOf(type);

    private static string PlainNameOf(Type type) =>
        type.IsGenericParameter ? $"`{type.GenericParameterPosition}" : type.FullName!.Replace('+', '.');

    private static string Markdown(XNode node) =>
        node switch
        {
            XText text => text.Value,
            XElement { Name.LocalName: "c" } code => $"`{code.Value}`",
            XElement { IsEmpty: true, FirstAttribute.Value: var target } => $"`{target.Split('(', '`')[0].Split('.')[^1]}`",
            XElement element => string.Concat(element.Nodes().Select(Markdown)),
            _ => "",
        };
}
