using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Marketplace.Desk;

namespace DemoFl.Cli.Commands.Market;

/// <summary><c>demofl market invite</c>: adds a single-use invitation to a market's roster.</summary>
internal static class MarketInvite
{
    public static Command Create()
    {
        var roster = new Option<FileInfo>("--roster")
        {
            Description = "The server's roster file. Created if it is missing.",
            Required = true,
        };
        var json = Facts.JsonOption();
        var command = new Command(
            "invite",
            """
            Create a single-use invitation to a market that is served with --roster. The server need not restart.

            Examples:
              demofl market invite --roster members.txt
            """
        )
        {
            roster,
            json,
        };
        command.SetRefusingAction(
            (parsed, _) =>
            {
                string code = new MarketRoster(parsed.GetRequiredValue(roster).FullName, TimeProvider.System).Invite();
                Facts.Write(parsed, json, new JsonObject { ["invitation"] = code }, output =>
                {
                    output.WriteLine($"One member can join within {MarketRoster.InvitationDays} days by:");
                    output.WriteLine($"  demofl market join --market URL --invitation {code}");
                });
            }
        );
        return command;
    }
}
