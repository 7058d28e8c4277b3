using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text.Json;
using DemoFl.Canary.Tests.Scanning;
using DemoFl.Market;

namespace DemoFl.Canary.Tests;

/// <summary>
/// Stops a multi-process market in mid-sale and checks that an owner's labels appear only in its own folder, and that the intermediate
/// model, which only the buyer's key can decrypt, appears nowhere in plaintext.
/// </summary>
[Long]
public sealed class MarketCanaryTests
{
    private const int Clinics = 3,
        Steps = 40;

    [MemoryTheory]
    [InlineData("clinic 1")]
    public async Task Sale_InTheMiddle_ShowsNobodyALabelOrAWeight(string canary)
    {
        await using var market = await MarketProcesses.StartAsync();
        await using var wire = new Recorder(market.Address);
        await market.JoinAsync("buyer");
        for (int i = 1; i <= Clinics; i++)
        {
            string name = $"clinic {i}",
                path = Path.Combine(Directory.CreateDirectory(market.FolderOf("files")).FullName, $"{name}.csv");
            DiabetesTable.Write(path, row => row % Clinics == i - 1);
            if (name == canary)
            {
                GiveRareLabels(path);
            }

            await market.JoinAsync(name, name == canary ? wire.Address : null);
            await market.UntilAsync(name, s => s["me"]!["problem"] is null);
            await market.ShareAsync(name, path);
        }

        string sale = await market.OrderAsync("buyer", Steps, Clinics);
        for (int i = 1; i <= Clinics; i++)
        {
            await market.UntilAsync($"clinic {i}", s => s["requests"]!.AsArray().Any(r => (string?)r!["state"] == "Ready"));
            await market.PostAsync($"clinic {i}", $"api/requests/{sale}/yes");
        }

        // With one owner stopped no step completes, so every process holds its current state.
        await market.UntilAsync("buyer", s => (int)s["orders"]![0]!["steps"]! >= 8);
        market.ProcessOf(canary).Signal("STOP");

        var labels = Needles.Of("labels", LabelsOf(market, sale, canary));
        Assert.Equal(["labels"], Memory.Scan(Environment.ProcessId, labels));
        var weights = Needles.Of("weights", WeightsIn(market, sale));
        foreach (
            var (where, found) in new[]
            {
                ("the server's memory", All(n => Memory.Scan(market.Server.Id, n))),
                ("the buyer's memory", All(n => Memory.Scan(market.ProcessOf("buyer").Id, n))),
                ("the server's folder", All(n => Folder.Scan(market.FolderOf("market"), n))),
                ("the buyer's folder", All(n => Folder.Scan(market.FolderOf("buyer"), n))),
                ("what the owner sent", All(wire.Scan)),
            }
        )
        {
            Assert.True(found.Length == 0, $"There are {string.Join(" and ", found)} in {where}.");
        }

        // The file's cells must not appear as text in any message or log either.
        byte[] cells = File.ReadAllLines(Path.Combine(market.FolderOf("files"), $"{canary}.csv"))
            .Skip(1)
            .SelectMany(l => System.Text.Encoding.ASCII.GetBytes(l[(l.LastIndexOf(',') + 1)..][..Needles.Size]))
            .ToArray();
        var texts = Needles.Of("cells", cells);
        Assert.Equal(["cells"], Folder.Scan(market.FolderOf(canary), texts));
        Assert.Empty(wire.Scan(texts));
        Assert.Empty(Memory.Scan(market.Server.Id, texts));
        Assert.Contains("listening", market.Server.Text, StringComparison.Ordinal);
        market.ProcessOf(canary).Signal("CONT");

        string[] All(Func<Needles, IEnumerable<string>> scan) => [.. scan(labels), .. scan(weights)];
    }

    /// <summary>Writes labels of at least sixteen digits, which cannot match by chance.</summary>
    private static void GiveRareLabels(string path)
    {
        var random = new Random(7);
        string[] lines = File.ReadAllLines(path);
        File.WriteAllLines(
            path,
            lines.Select(
                (line, i) =>
                    i == 0
                        ? line
                        : $"{line[..line.LastIndexOf(',')]},{(50 + (random.NextDouble() * 250)).ToString("F15", CultureInfo.InvariantCulture)}"
            )
        );
    }

    /// <summary>The labels in their training encoding, concatenated.</summary>
    private static byte[] LabelsOf(MarketProcesses market, string sale, string owner)
    {
        var facts = JsonDocument.Parse(File.ReadAllBytes(Path.Combine(market.FolderOf("market"), "sales", sale, "sale.json"))).RootElement;
        var request = JsonSerializer.Deserialize(
            facts.GetProperty("request").GetProperty("text").GetString()!,
            MarketJson.Default.ModelRequest
        )!;
        var rows = request.Columns().Read(Path.Combine(market.FolderOf("files"), $"{owner}.csv"));
        return MemoryMarshal.AsBytes(rows.Labels.ToArray().AsSpan()).ToArray();
    }

    /// <summary>
    /// Decrypts the current model with the buyer's key. Its integers have hundreds of bits, so sixteen bytes cannot match by chance.
    /// </summary>
    private static byte[] WeightsIn(MarketProcesses market, string sale)
    {
        var key = PaillierKey.Load(Path.Combine(market.FolderOf("buyer"), "models", sale, "model.key"));
        var progress = JsonSerializer.Deserialize(
            File.ReadAllBytes(Path.Combine(market.FolderOf("market"), "sales", sale, "models.json")),
            MarketJson.Default.SaleProgress
        )!;
        return [.. progress.Models[0].Weights.SelectMany(w => BigInteger.Abs(key.Open(w)).ToByteArray()[..Needles.Size])];
    }
}
