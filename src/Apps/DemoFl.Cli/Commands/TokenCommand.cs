using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.Commands.Job;
using DemoFl.Cli.Configuration;
using DemoFl.Relay.Access;
using DemoFl.V1;
using Grpc.Core;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl token</c>: manages a running server's named access tokens.</summary>
internal sealed class TokenCommand
{
    private readonly OperatorOptions _server = new();
    private readonly Option<bool> _json = new("--json") { Description = "Print one JSON object per token." };
    private readonly Argument<string> _name = new("NAME") { Description = "The user's name, as jobs and the audit log show it." };
    private readonly Option<string> _role = new Option<string>("--role")
    {
        Description = "A viewer reads; an analyst also submits and downloads; an administrator may do everything.",
        Required = true,
    }.AcceptOnlyFromAmong("viewer", "analyst", "administrator");
    private readonly Option<string?> _out = new PathOption<string?>("--out")
    {
        Description = "File for the new token. Default: NAME.token.",
        HelpName = "FILE",
    };
    private readonly Option<TimeSpan?> _valid = new("--valid")
    {
        Description = "Time until the token expires, such as 12h or 90d. Default: until it is revoked.",
        HelpName = "TIME",
        CustomParser = result => KeysToken.Validity(result),
    };

    public static Command Create() => new TokenCommand().Build();

    private Command Build() =>
        new(
            "token",
            """
            Manage the access tokens of a running server's users. For nodes' join tokens, see `demofl keys token`.

            Examples:
              demofl token create alice --role analyst
              demofl token list
              demofl token revoke alice
            """
        )
        {
            With(new("create", "Create a named token in a file. The server stores its hash.") { _name, _role, _out, _valid }, CreateAsync),
            With(new("list", "List the named tokens and the signed roster's people, with their roles."), ListAsync),
            With(new("revoke", "Revoke a token on every server and abort its open calls. Its jobs continue.") { _name }, RevokeAsync),
        };

    private Command With(Command command, Func<ParseResult, CancellationToken, Task> action)
    {
        command.Add(_json);
        _server.AddTo(command);
        command.SetAction(action);
        return command;
    }

    private async Task CreateAsync(ParseResult parsed, CancellationToken cancellation)
    {
        string name = parsed.GetRequiredValue(_name);
        string path = TokenRules.NameError(name) is { } error
            ? throw new CliException(error)
            : parsed.GetValue(_out) ?? CommandContext.Current.PathOf($"{name}.token");
        if (Path.Exists(path) || path.Length == 0 || !Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(path))))
        {
            throw new CliException($"Cannot write the token to '{path}'. Give --out a new file in an existing folder.");
        }

        var request = new AccessToken
        {
            Name = name,
            Role = Enum.Parse<AccessRole>(parsed.GetRequiredValue(_role), ignoreCase: true),
            Sha256 = TokenRules.Generate(path),
            ExpiresUnixMs = (DateTimeOffset.UtcNow + parsed.GetValue(_valid))?.ToUnixTimeMilliseconds() ?? 0,
        };
        AccessToken token;
        try
        {
            token = await AskAsync(parsed, (tokens, call) => tokens.CreateAsync(request, call), cancellation);
        }
        catch
        {
            File.Delete(path);
            throw;
        }

        Print(parsed, token, $"Created the {token.Role.Name()} token '{name}' in {path}. Its user passes that file with --token-file.");
    }

    private async Task RevokeAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var request = new AccessTokenName { Name = parsed.GetRequiredValue(_name) };

        // Asked first, because the caller may revoke its own token.
        var list = await AskAsync(parsed, (tokens, call) => tokens.ListAsync(new AccessTokenListRequest(), call), cancellation);
        uint[] open = await OpenJobsAsync(parsed, request.Name, cancellation);
        var token = await AskAsync(parsed, (tokens, call) => tokens.RevokeAsync(request, call), cancellation);
        Print(parsed, token, $"Revoked the token '{request.Name}'.");
        if (list.People.Any(person => person.Name == request.Name))
        {
            string text = $"the signed roster still admits {request.Name}. Ask the organiser to remove the name there.";
            DiagnosticSink.Report(SetupCodes.StillInRoster.Of(request.Name, text));
        }

        if (open is not [] && !parsed.GetValue(_json))
        {
            await parsed.InvocationConfiguration.Output.WriteLineAsync(
                $"Its unfinished jobs continue: {string.Join(", ", open)}. `demofl job stop` ends one.",
                CancellationToken.None
            );
        }
    }

    private async Task<uint[]> OpenJobsAsync(ParseResult parsed, string author, CancellationToken cancellation)
    {
        try
        {
            var jobs = await _server.Connect(parsed, cancellation).ListAsync();
            var open = jobs.Where(job => job.Author == author && !Relay.Jobs.JobStore.IsOver(job));
            return [.. open.Select(job => job.Number)];
        }
        catch (CliException)
        {
            // A server with one job has no queue, and no other failure may hold up a revocation.
            return [];
        }
    }

    private async Task ListAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var list = await AskAsync(parsed, (tokens, call) => tokens.ListAsync(new AccessTokenListRequest(), call), cancellation);
        var output = parsed.InvocationConfiguration.Output;
        if (parsed.GetValue(_json))
        {
            await output.WriteAsync(
                string.Concat(list.Tokens.Select(token => JsonOf(token) + Environment.NewLine)),
                CancellationToken.None
            );
            if (list.People.Count > 0)
            {
                // Scripts take each line of the output for a token that they can revoke.
                string people = string.Join(", ", list.People.Select(person => $"{person.Name} ({person.Role.Name()})"));
                await parsed.InvocationConfiguration.Error.WriteLineAsync(
                    TextTable.Printable($"The signed roster also admits {people}."),
                    CancellationToken.None
                );
            }
        }
        else if (list.Tokens.Count + list.People.Count == 0)
        {
            await output.WriteLineAsync(
                "There are no named tokens. Create one with `demofl token create NAME --role analyst`.",
                CancellationToken.None
            );
        }
        else
        {
            var table = new TextTable("name", "role", "created", "by", "expires");
            foreach (var t in list.Tokens)
            {
                table.Add(t.Name, t.Role.Name(), JobText.Time(t.CreatedUnixMs), t.CreatedBy, JobText.Time(t.ExpiresUnixMs));
            }

            foreach (var person in list.People)
            {
                table.Add(person.Name, person.Role.Name(), "", "the signed roster", "");
            }

            table.Write(output);
        }
    }

    private Task<T> AskAsync<T>(
        ParseResult parsed,
        Func<AccessTokens.AccessTokensClient, CallOptions, AsyncUnaryCall<T>> question,
        CancellationToken cancellation
    ) => _server.AskServiceAsync(parsed, (server, call) => question(new(server), call).ResponseAsync, cancellation);

    private void Print(ParseResult parsed, AccessToken token, string text) =>
        parsed.InvocationConfiguration.Output.WriteLine(parsed.GetValue(_json) ? JsonOf(token) : text);

    private static string JsonOf(AccessToken token) =>
        new JsonObject
        {
            ["name"] = token.Name,
            ["role"] = token.Role.Name(),
            ["createdUnixMs"] = token.CreatedUnixMs,
            ["createdBy"] = token.CreatedBy,
            ["expiresUnixMs"] = token.ExpiresUnixMs,
        }.ToJsonString();
}
