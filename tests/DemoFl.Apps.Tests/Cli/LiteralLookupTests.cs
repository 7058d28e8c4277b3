using System.Text.RegularExpressions;
using DemoFl.Jobs;

namespace DemoFl.Cli.Tests;

/// <summary>The compiler cannot check a name in quotes, so job keys and flags are used through their declarations.</summary>
public sealed class LiteralLookupTests
{
    [Fact]
    public void Source_JobKeys_AreNeverLookedUpByALiteral()
    {
        const string Lookup = @"\b(TextOf|IsGiven|FirstChanged|Named)\(|\b(Texts|[Gg]iven|[Ss]ettings|Job)(\[|\.\w+\()";
        string keys = string.Join('|', JobSettings.All.Select(setting => setting.Key));
        Assert.Empty(Find($"({Lookup})\"({keys})\""));
    }

    /// <summary>These lists are made while the keys are, so they have names. A rule with an unknown name would never apply.</summary>
    [Fact]
    public void KeyLists_EveryName_IsAKey()
    {
        string[] named =
        [
            .. JobSettings.Rules.SelectMany(rule => rule.Keys),
            .. JobSettings.Variants.SelectMany(variant => variant.Defaults.Keys),
            .. TaskRegistry.All.SelectMany(task => task.SharedKeys.Concat(task.KeysInState)),
            .. TaskRegistry.Queries.SelectMany(task => task.RequiredKeys),
        ];
        Assert.Empty(named.Except(JobSettings.All.Select(setting => setting.Key)));
    }

    [Fact]
    public void Flags_All_AreOptionsOfTheParser()
    {
        var commands = CommandLine.Parse([]).RootCommandResult.Command.Subcommands;
        var declared = commands.SelectMany(command => command.Options).Concat(new DiagnosticOptions().All).Select(option => option.Name);
        Assert.Empty(typeof(Flags).GetFields().Select(flag => (string)flag.GetRawConstantValue()!).Except(declared));
    }

    private static IEnumerable<string> Find(string pattern) =>
        from file in Directory.EnumerateFiles(Path.Combine(Repository.Root, "src"), "*.cs", SearchOption.AllDirectories)
        let path = Path.GetRelativePath(Repository.Root, file).Replace('\\', '/')
        where !path.Contains("/obj/", StringComparison.Ordinal)
        from line in File.ReadLines(file)
        where line.Contains('"') && Regex.IsMatch(line, pattern)
        select $"{Path.GetFileName(path)}: {line.Trim()}";
}
