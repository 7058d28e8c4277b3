using DemoFl.Identity;
using static DemoFl.Cli.Tests.Errors.Bad;

namespace DemoFl.Cli.Tests.Errors;

/// <summary>The rows of the error table about signed rosters, and the command lines that meet them.</summary>
internal static class CasesOfRosters
{
    private const string Invalid = "The file '{file}' is not a valid roster. The roster";

    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        [$"{Invalid} does not end with a signature: it was truncated or edited after it was signed."] = f =>
            [.. ServerLine(f), "--roster", Signed(f, text => text[..^100])],
        [$"{Invalid}'s signature does not match: it was changed after it was signed."] = f =>
            [.. NodeLine(f), "--roster", Signed(f, text => text.Replace("version 1", "version 2", StringComparison.Ordinal))],
        [$"{Invalid}'s first four lines are damaged, or have an unknown format."] = f =>
            ["roster", "publish", Signed(f, text => text[1..])],
        [$"{Invalid} has more than {{n}} bytes."] = f => ["roster", "publish", Signed(f, text => text.PadRight(SignedRoster.MaxSize))],
        [$"{Invalid} is not signed."] = f => ["roster", "publish", Public(f)],
        ["--approve-roster needs a signed roster. Pass it with --roster."] = f => [.. NodeLine(f), "--approve-roster"],
        ["The node knows no server. Give --server, or a signed --roster that has the servers' addresses."] = _ => ["node", "--data", Grey],
        ["{file} is not signed, but {folder} holds a signed roster. Pass the signed file, or remove that folder."] = f =>
        {
            _ = new RosterStore(SignedRoster.Load(Signed(f, text => text)), f["state", RosterStore.FolderName]);
            return [.. NodeLine(f), "--keys", f["state"], "--roster", f.Write("roster.txt", "")];
        },
        ["'{file}' is signed and cannot be extended. Extend a plain roster, and sign it with `demofl roster sign`."] = f =>
            ["keys", "roster", "--out", Signed(f, text => text), Public(f)],
        ["'{file}' lists no key, so its roster would admit nobody. Add members with `demofl keys roster`."] = f =>
            ["roster", "sign", f.Write("members.txt", ""), "--federation", "cardio", "--key", f["organiser.key"], "--out", f["signed.txt"]],
        ["Cannot sign the roster. {reason}"] = f => SignLine(f, "Cardio"),
        ["--address {text} is not NAME=URL or NAME=URL,PEER-URL."] = f => [.. SignLine(f, "cardio"), "--address", "hub"],
    };

    private static string[] SignLine(TemporaryFolder f, string federation) =>
        ["roster", "sign", Public(f), "--federation", federation, "--key", f["organiser.key"], "--out", f["signed.txt"]];

    private static string Signed(TemporaryFolder f, Func<string, string> change)
    {
        using var organiser = IdentityKey.Create();
        return f.Write("roster.txt", change(SignedRoster.Sign(new RosterContent("cardio", Roster.Empty), organiser).Text));
    }
}
