using System.Text.RegularExpressions;

namespace DemoFl.Storage;

/// <summary>The C# names of the command's flags. A message has one wording, and a library call gives it with these names.</summary>
/// <param name="inherited">Names that apply unless they are set anew, or null.</param>
internal sealed partial class OptionNames(OptionNames? inherited = null)
{
    private readonly Dictionary<string, string> _names = new(inherited?._names ?? []);

    public string this[string flag]
    {
        get => _names.GetValueOrDefault(flag, flag);
        init => _names[flag] = value;
    }

    /// <summary>Replaces the flags in a text. Those of a quoted command and of other programs stay.</summary>
    public string In(string text) => QuoteOrFlag().Replace(text, found => this[found.Value]);

    [GeneratedRegex(@"`[^`]*`|'demofl [^']*'|(?<![\w/-])--[a-z][a-z-]*")]
    private static partial Regex QuoteOrFlag();
}
