using DemoFl.Identity;
using DemoFl.Protocol;
using Microsoft.Extensions.Hosting;
using static DemoFl.Sdk.Tests.Sample;

namespace DemoFl.Sdk.Tests;

/// <summary>Ten sites on a service, whose job leaves <c>on-party-lost</c> at its default.</summary>
[Collection(nameof(AloneCollection))]
[Slow]
public sealed class LostSiteTests : FolderTests
{
    private static readonly string[] Sites = [.. Enumerable.Range(0, 10).Select(site => $"site-{site}")];

    [Fact]
    public async Task Training_ALeaderAndAPartyAreLostForGood_FinishesWithWholeGroupsAndNamesTheOthers()
    {
        await using var service = await Service.StartAsync(Folder);
        var inSecondRound = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var released = Sites.ToDictionary(site => site, _ => new TaskCompletionSource());
        var parties = Sites.Select(site => new Party(site, (weights, plan) => Train(site, weights, plan)));
        var nodes = parties.ToDictionary(party => party.Name, party => HostOf(service, party));
        await Task.WhenAll(nodes.Values.Select(node => node.StartAsync(InTime)));
        var job = JobOf(4);
        job.Parties = Sites.Length;
        await service.Client.SubmitAsync(job);

        await inSecondRound.Task.WaitAsync(InTime);
        string[] leaders = await LeadersAsync();
        string[] lost = [leaders[0], Sites.Except(leaders).First()];
        Array.ForEach(lost, site => released[site].SetResult());
        await Task.WhenAll(lost.Select(site => nodes[site].StopAsync(InTime)));
        Array.ForEach(Sites, site => released[site].TrySetResult());
        await service.Client.FollowAsync(1, null, InTime);

        var report = JsonNode.Parse(await File.ReadAllTextAsync(Folder["server", "jobs", "0001", "report.json"]))!;
        int[] sums = [.. Events().Where(line => (string?)line["event"] == "round").Select(round => (int)round["intersection"]!)];
        var dropped = report["dropped"]!.AsArray().ToLookup(row => (string)row!["cause"]!, row => (string)row!["name"]!);
        Assert.Equal((4, 10), (sums.Length, sums[0]));
        Assert.Contains(sums[^1], (int[])[3, 4, 6, 7]);
        Assert.Equal(Sites.Length - sums[^1], dropped.SelectMany(names => names).Distinct().Count());
        Assert.Equal(lost.Order(), dropped["disconnected"].Distinct().Order());
        Assert.DoesNotContain((await service.Client.DownloadAsync(1)).Diagnostics, found => found.Code == "party-exposed");
        await Task.WhenAll(nodes.Values.Select(node => node.StopAsync(InTime)));
        nodes.Values.ToList().ForEach(node => node.Dispose());

        RoundSummary Train(string site, ModelWeights weights, RoundPlan plan)
        {
            if (plan.Round == 2)
            {
                inSecondRound.TrySetResult();
                released[site].Task.Wait(InTime);
            }

            return Step(weights, plan, 2);
        }
    }

    /// <summary>The complete lines that the server has written so far.</summary>
    private JsonNode[] Events()
    {
        using var file = File.Open(Folder["server", "jobs", "0001", "events.jsonl"], FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var reader = new StreamReader(file);
        return [.. reader.ReadToEnd().Split('\n')[..^1].Select(line => JsonNode.Parse(line)!)];
    }

    private async Task<string[]> LeadersAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (var inTime = InTime; ; await timer.WaitForNextTickAsync(inTime))
        {
            if (Array.FindLast(Events(), line => (string?)line["event"] == "leadersSeated") is { } seated)
            {
                string[] ids = [.. seated["leaders"]!.AsArray().Select(id => $"{id}")];
                return Array.FindAll(Sites, site => ids.Contains(IdOf(site)));
            }
        }
    }

    private string IdOf(string site)
    {
        using var key = IdentityKey.LoadOrCreate(Folder[site, $"{site}.key"]);
        return $"{new NodeId(new Hash256(key.Id.Span))}";
    }

    private IHost HostOf(Service service, Party party)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder
            .Services.AddDemoFlNode(party.Name, _ => party)
            .Configure(node =>
            {
                node.Server = service.Address;
                node.KeysFolder = Folder[party.Name];
                node.TrainUnasked = true;
            });
        return builder.Build();
    }
}
