using System.Text.Json.Nodes;
using DemoFl.Jobs;

namespace DemoFl.Hosting.Runs;

/// <summary>Plan of a run whose parties have their own data. The estimates leave out their rows and trainers.</summary>
/// <param name="Job">The settings.</param>
/// <param name="Parties">The parties.</param>
/// <param name="Values">The length of a party's vector; 0 if a trainer has yet to write the start model.</param>
/// <param name="Folder">The run folder.</param>
internal sealed record PartiesPlan(JobValues Job, IReadOnlyList<LocalParty> Parties, long Values, string Folder) : IRunPlan
{
    public long FolderBytes => Parties.Count * Values * sizeof(long);

    public long Memory => ((1 + Job.Processes) * IRunPlan.RuntimeBytes) + (3 * FolderBytes);

    public JsonObject ToJson() =>
        new()
        {
            ["task"] = Job.Task.Name,
            ["parties"] = Parties.Count,
            ["processes"] = Job.Processes,
            ["partyData"] = new JsonObject(Parties.Select(party => KeyValuePair.Create(party.Name, (JsonNode?)party.Data))),
            ["memoryBytes"] = Memory,
            ["folder"] = Folder,
            ["folderBytes"] = FolderBytes,
        };

    public void Write(TextWriter output)
    {
        output.WriteLine(IRunPlan.Line("task", $"{Job.Task.Describe(Job)}"));
        foreach (var party in Parties)
        {
            output.WriteLine(IRunPlan.Line("party", $"{party.Name}: {TextTable.Printable(party.Data)}"));
        }

        output.WriteLine(IRunPlan.Line("folder", $"{TextTable.Printable(Folder)}"));
    }
}
