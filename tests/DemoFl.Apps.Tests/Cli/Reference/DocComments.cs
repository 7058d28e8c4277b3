using System.Collections.Concurrent;
using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>Reads summaries from the XML documentation beside an assembly.</summary>
internal static partial class DocComments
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

        var owner = member as Type ?? member.DeclaringType!;
        string text = string.Join(' ', Markdown(summary, owner).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        text = DesignSection().Replace(text, "[design, section ${number}](../develop/design.md)");

        // A primary constructor repeats its type's summary.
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

    private static string NameOf(Type type)
    {
        if (type.HasElementType)
        {
            return NameOf(type.GetElementType()!) + (type.IsByRef ? "@" : "[]");
        }

        if (type.IsConstructedGenericType)
        {
            return $"{PlainNameOf(type.GetGenericTypeDefinition()).Split('`')[0]}"
                + $"{{{string.Join(',', type.GenericTypeArguments.Select(NameOf))}}}";
        }

        return PlainNameOf(type);
    }

    private static string PlainNameOf(Type type) =>
        type.IsGenericParameter ? $"`{type.GenericParameterPosition}" : type.FullName!.Replace('+', '.');

    private static string Markdown(XNode node, Type owner) =>
        node switch
        {
            XText text => text.Value,
            XElement { Name.LocalName: "c" } code => $"`{code.Value}`",
            XElement { Name.LocalName: "code" } block => CodeLines(block.Value),
            XElement { Name.LocalName: "item" } item => $"<br>{Content(item, owner)}",
            XElement { IsEmpty: true, FirstAttribute.Value: var target } => $"`{ShortName(target, owner)}`",
            XElement element => Content(element, owner),
            _ => "",
        };

    private static string Content(XElement element, Type owner) => string.Concat(element.Nodes().Select(node => Markdown(node, owner)));

    /// <summary>A table's cell cannot hold a fenced block.</summary>
    private static string CodeLines(string code)
    {
        string[] lines = code.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return string.Concat(lines.Select(line => $"<br>`{line}`")) + "<br>";
    }

    /// <summary>The name in a cross-reference. A member of another type keeps that type's name.</summary>
    private static string ShortName(string target, Type owner)
    {
        string[] names = [.. target.Split('(')[0].Split('.').Select(name => name.Split('`')[0])];
        bool isMember = target is ['M' or 'P' or 'F', ':', ..];
        return isMember && names[^2] != owner.Name.Split('`')[0] ? $"{names[^2]}.{names[^1]}" : names[^1];
    }

    [GeneratedRegex(@"DESIGN section (?<number>\d+)", RegexOptions.ExplicitCapture)]
    private static partial Regex DesignSection();
}
