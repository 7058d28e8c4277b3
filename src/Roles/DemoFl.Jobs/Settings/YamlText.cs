using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace DemoFl.Jobs;

/// <summary>Loads YAML of a shallow form; whatever is wrong with it is a <see cref="YamlException"/>.</summary>
internal static partial class YamlText
{
    /// <summary>Lists and maps within each other. Our files have two; the library's own loading goes down by calls, until the stack ends.</summary>
    private const int MaxDepth = 32;

    /// <summary>What web pages have for a space, and YAML takes for a letter.</summary>
    private const char NoBreakSpace = '\u00A0';

    /// <exception cref="YamlException">It is not YAML, or nested too deep.</exception>
    public static YamlStream Load(string text)
    {
        text = BeforeValues().Replace(text, spaces => spaces.Value.Replace(NoBreakSpace, ' '));
        try
        {
            RequireShallow(new Parser(new StringReader(text)));
            var yaml = new YamlStream();
            yaml.Load(new StringReader(text));
            return yaml;
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException)
        {
            // How the library takes some of what ends too early, and characters that YAML has no place for.
            throw new YamlException(Mark.Empty, Mark.Empty, "it ends too early, or holds characters that do not belong", e);
        }
    }

    /// <summary>A line up to its value, which may have such a space of its own.</summary>
    [GeneratedRegex(@"^[ \u00A0]*(-[ \u00A0]+)?([A-Za-z-]+:[ \u00A0]+)?", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex BeforeValues();

    private static void RequireShallow(Parser parser)
    {
        int depth = 0;
        while (parser.MoveNext())
        {
            depth += parser.Current switch { MappingStart or SequenceStart => 1, MappingEnd or SequenceEnd => -1, _ => 0 };
            if (depth > MaxDepth)
            {
                throw new YamlException(parser.Current!.Start, parser.Current.End, $"lists and maps are more than {MaxDepth} deep");
            }
        }
    }
}
