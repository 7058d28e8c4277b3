using DemoFl.Market;

namespace DemoFl.Chaos.Tests;

/// <summary>
/// Kills each market process in turn at every stage of a sale. The sale must complete and all balances must add up. The sample kills the
/// server, the buyer and one clinic at each stage.
/// </summary>
[Long]
public sealed class MarketKillTests
{
    private const int Clinics = 3,
        Steps = 6;

    [UnixFact]
    public async Task Sale_EachProcessKilledAtEachStage_ComesToItsEnd()
    {
        await using var market = await MarketProcesses.StartAsync();
        string[] names = ["buyer", .. Enumerable.Range(1, Clinics).Select(i => $"clinic {i}")];
        foreach (string name in names)
        {
            await market.JoinAsync(name);
            await market.UntilAsync(name, s => s["me"]!["problem"] is null);
        }

        for (int i = 1; i <= Clinics; i++)
        {
            string path = $"{market.FolderOf($"file {i}")}.csv";
            DiabetesTable.Write(path, row => row % Clinics == i - 1);
            await market.ShareAsync($"clinic {i}", path);
        }

        string sale = await market.OrderAsync("buyer", Steps, Clinics, sample: 0.2);
        await KillAsync("server");
        for (int i = 1; i <= Clinics; i++)
        {
            await market.UntilAsync($"clinic {i}", s => s["requests"]!.AsArray().Any(r => (string?)r!["state"] == "Ready"));
            await market.PostAsync($"clinic {i}", $"api/requests/{sale}/yes");
            if (Effort.IsExhaustive || i != 2)
            {
                await KillAsync(i == Clinics ? "buyer" : $"clinic {i}");
            }
        }

        string[] victims = Effort.Of<string[]>(["buyer", "clinic 2"], names);
        foreach (string name in victims.Append("server"))
        {
            // Kill during a training step, with requests in flight.
            int step = Array.IndexOf(names, name) is >= 0 and var index ? index : Steps - 1;
            await market.UntilAsync("buyer", s => OrderIn(s) is { } order && (int)order["steps"]! >= step);
            await KillAsync(name);
        }

        var end = await market.UntilAsync("buyer", s => OrderIn(s) is { } order && (bool)order["hasModel"]!);
        var sold = OrderIn(end)!;
        double paid = sold["owners"]!.AsArray().Sum(o => (double)o!["earned"]!),
            back = (double)sold["back"]!;

        // The market's fee is a tenth of the five units.
        Assert.Equal(4.5, paid + back, 9);
        foreach (string name in names)
        {
            double earned =
                name == "buyer" ? back - 5 : (double)sold["owners"]!.AsArray().Single(o => (string?)o!["name"] == name)!["earned"]!;
            await market.UntilAsync(name, s => Math.Abs((double)s["me"]!["money"]! - 100 - earned) < 1e-9);
        }

        // Null if the process has just started and has not yet learned of the order.
        static JsonNode? OrderIn(JsonNode state) => state["orders"]!.AsArray().FirstOrDefault();

        async Task KillAsync(string name)
        {
            (name == "server" ? market.Server : market.ProcessOf(name)).Signal("KILL");
            await (name == "server" ? market.StartServerAsync() : market.JoinAsync(name));
        }
    }
}
