using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl profile</c>: creates, selects and lists the user's client profiles.</summary>
internal sealed class ProfileCommand
{
    private readonly Argument<string> _name = new("NAME") { Description = "The profile's name." };
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new ProfileCommand().Build();

    private Command Build()
    {
        var set = With(new("set", "Create or replace a profile. The first one becomes the default.") { _name }, Set);
        foreach (var option in new OperatorOptions().Connection)
        {
            set.Add(option);
        }

        return new Command(
            "profile",
            """
            Manage named sets of connection options, so that client commands need no flags. `demofl kit install` creates one too.

            Examples:
              demofl profile set study --server https://fl.example:7070 --tls-ca ca.crt --token-file ada.token
              demofl profile use study
              demofl profile list
            """
        )
        {
            set,
            With(new("use", "Make a profile the default, or with the name none have no default.") { _name }, Use),
            With(new("list", "List the profiles and their files. To remove a profile, delete its file."), _ => { }),
        };
    }

    private Command With(Command command, Action<ParseResult> change)
    {
        command.Add(_json);
        command.SetRefusingAction(
            (parsed, _) =>
            {
                change(parsed);
                List(parsed);
            }
        );
        return command;
    }

    private void Set(ParseResult parsed)
    {
        string name = parsed.GetRequiredValue(_name);
        string servers = OptionLine.Of("server", parsed.GetValue<Uri[]>(Flags.Server)!.Select(server => server.OriginalString));
        string path = Profiles.PathOf(name);
        Profiles.Write(path, servers + string.Concat(OtherLines(parsed)));
        if (Profiles.Default is null)
        {
            Profiles.MakeDefault(name);
        }
    }

    /// <summary>The profile's lines for all given options but the servers.</summary>
    private IEnumerable<string> OtherLines(ParseResult parsed)
    {
        var options = parsed.CommandResult.Command.Options;
        foreach (var option in options.Where(option => option.Name != Flags.Server && option != _json))
        {
            foreach (var token in parsed.GetResult(option)?.Tokens ?? [])
            {
                string value = option.ValueType == typeof(FileInfo) ? Path.GetFullPath(token.Value) : token.Value;
                yield return OptionLine.Of(option.Name[2..], value);
            }
        }
    }

    private void Use(ParseResult parsed)
    {
        string name = parsed.GetRequiredValue(_name);
        if (name != Profiles.None)
        {
            Profiles.Read(name);
        }

        Profiles.MakeDefault(name);
    }

    private void List(ParseResult parsed)
    {
        var all = Profiles.Names.Select(name => new ListedProfile(name, Profiles.PathOf(name), name == Profiles.Default)).ToArray();
        var facts = all.Select(p => new JsonObject
        {
            ["name"] = p.Name,
            ["file"] = p.File,
            ["default"] = p.IsDefault,
        });
        Facts.Write(parsed, _json, new JsonObject { ["profiles"] = new JsonArray([.. facts]) }, output =>
        {
            var table = new TextTable("profile", "default", "file");
            Array.ForEach(all, p => table.Add(p.Name, p.IsDefault ? "yes" : "", p.File));
            table.Write(output);
        });
    }

    private sealed record ListedProfile(string Name, string File, bool IsDefault);
}
