using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace DemoFl.Jobs;

/// <summary>The job key <c>runtime</c>: the owners' name for where, and with what, the job's code runs.</summary>
internal static partial class RuntimeKey
{
    public const string Key = "runtime";
    public const string Default = "default";
    public const string NameRule = "1 to 40 lowercase letters, digits, hyphens and underscores";

    private const string NamePattern = "[a-z0-9_-]{1,40}";

    public static readonly JobSetting<string> Setting = QueryKey.Text(
        Key,
        "NAME",
        "the runtime in which each node runs the job's code, as its owner has defined it under runtimes; a rehearsal uses your interpreter"
    ) with
    {
        Default = Default,
        Range = $"{Default}, NAME",
        Form = () => new JsonObject { ["type"] = "string", ["pattern"] = $"^{NamePattern}$" },
        Parse = text => IsName(text) ? (text, text) : null,
    };

    public static readonly JobContradiction Rule = new([Key, CodeKey.Key], "runtime requires code", Objection);

    public static bool IsName(string text) => Name().IsMatch(text);

    /// <summary>The name as it is announced, which is empty for the default runtime.</summary>
    public static string Of(JobValues values) => values.Get(Setting) is not Default and var name ? name : "";

    private static string? Objection(JobValues values) =>
        Of(values) is "" || CodeKey.IsSetIn(values.Texts) ? null : "runtime is set, and code is not. Set code, or leave runtime out.";

    [GeneratedRegex($@"\A{NamePattern}\z")]
    private static partial Regex Name();
}
