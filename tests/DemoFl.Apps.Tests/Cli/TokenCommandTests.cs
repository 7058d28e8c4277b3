using DemoFl.Cli.Tests.Errors;

namespace DemoFl.Cli.Tests;

[Slow]
public sealed class TokenCommandTests : FolderTests
{
    [Fact]
    public async Task Token_CreatedUsedAndRevoked_SaysWhatHappened()
    {
        using var service = Demofl.Start("server --json --port 0 --service", "--folder", Folder["hub"]);
        string address = (await service.EventAsync("listening")).Text("address");
        string admin = Folder["hub", "admin.token"];
        string alice = Folder["alice.token"];
        string other = Folder["other.token"];

        await SucceedsAsync("Created the analyst token 'alice'", admin, "token create alice --role analyst --valid 2d --out", alice);
        await SucceedsAsync(@"alice +analyst .* admin +\d{4}-", admin, "token list");
        await SucceedsAsync("\"name\":\"alice\",\"role\":\"analyst\"", admin, "token list --json");
        await SucceedsAsync("no jobs", alice, "job list");

        await FailsAsync(
            "The token '{name}' has the role {role}, and this needs the role {role}. Ask an administrator.",
            alice,
            "token list"
        );
        await CannotCreateAsync("Cannot write the token to '{file}'. Give --out a new file in an existing folder.", "bob", alice);
        await CannotCreateAsync("The token '{name}' exists already. Revoke it first, or choose another name.", "Alice", other);
        await CannotCreateAsync("A token's name has 1 to {n} characters: an ASCII letter or digit, then also . _ - or @.", "a/b", other);
        await CannotCreateAsync("The name 'admin' belongs to the server's admin token. Choose another name.", "Admin", other);
        await FailsAsync("The admin token cannot be revoked. Replace its file and restart the server.", admin, "token revoke admin");
        Assert.False(File.Exists(other));

        await SucceedsAsync("Revoked the token 'alice'", admin, "token revoke alice");
        Assert.Equal(3, (await RunAsync(alice, "job list", [])).ExitCode);

        async Task<(int ExitCode, string Output, string Error)> RunAsync(string token, string line, string[] more)
        {
            var (code, output, error) = await ConsoleRun.InvokeAsync([
                .. line.Split(' '),
                .. more,
                "--server",
                address,
                "--token-file",
                token,
            ]);
            return (code, output, error);
        }

        async Task SucceedsAsync(string pattern, string token, string line, params string[] more)
        {
            var (exitCode, output, error) = await RunAsync(token, line, more);
            Assert.True(exitCode == 0, error);
            Assert.Matches(pattern, output);
        }

        async Task FailsAsync(string row, string token, string line, params string[] more)
        {
            var (exitCode, _, error) = await RunAsync(token, line, more);
            ErrorTable.AssertSays(row, exitCode, error);
        }

        Task CannotCreateAsync(string row, string name, string file) =>
            FailsAsync(row, admin, "token create --role viewer", name, "--out", file);
    }
}
