using DemoFl.Cli.Commands.Job;
using DemoFl.Cli.Tests;
using DemoFl.Consent;
using DemoFl.Hosting;
using DemoFl.Sites.Tests.Projects;

namespace DemoFl.Sites.Tests.Training;

/// <summary>Sites with default settings. Their patients have twelve diagnoses, a lab value, a stay and an outcome.</summary>
internal sealed class DiagnosisOwners(HostedFederation service, Random random) : IAsyncDisposable
{
    public const int Diagnoses = 12;

    private const int Patients = 200;

    private static readonly string[] Names = [.. Enumerable.Range(0, Diagnoses).Select(index => $"d{index}")];
    private static readonly string Header = $"patient,{string.Join(',', Names)},lab,stay,died";

    private int _patients;

    public HostedFederation Service => service;

    /// <summary>Whether the owners approve findings too. They always approve the job itself.</summary>
    public bool AcceptsFindings { get; set; }

    /// <summary>The requests with a finding that the last job has left, as the owners saw them.</summary>
    public List<(string Site, string Text)> Findings { get; } = [];

    /// <param name="seed">Draws the tables.</param>
    /// <param name="deaths">The patients who have died, at each site.</param>
    /// <param name="allowsTrees">Whether the owners' policies name that task.</param>
    /// <param name="sites">The number of sites.</param>
    public static async Task<DiagnosisOwners> StartAsync(int seed, int deaths = Patients / 2, bool allowsTrees = false, int sites = 3)
    {
        var policy = allowsTrees ? new OwnerPolicy { Subjects = ["trees"] } : null;
        var owners = new DiagnosisOwners(await TrialProject.StartAsync(sites, policy), new Random(seed));
        foreach (string site in owners.Service.Sites)
        {
            owners.Write(site, [.. Enumerable.Range(0, Patients).Select(row => owners.Row(died: row < deaths))]);
        }

        return owners;
    }

    public bool[] DrawDiagnoses() => [.. Names.Select(_ => random.Next(2) == 0)];

    /// <summary>A patient. The lab values are skewed, and the usual stay is 4 to 30 days.</summary>
    public string Row(bool died, bool[]? has = null, double? stay = null, double? lab = null)
    {
        has ??= DrawDiagnoses();
        stay ??= 4 + has.Count(diagnosis => diagnosis) + (14 * random.NextDouble());
        lab ??= Math.Exp(4 * random.NextDouble());
        return FormattableString.Invariant($"p{++_patients},{string.Join(',', has.Select(YesNo))},{lab:F2},{stay:F1},{YesNo(died)}");
    }

    public string[] RowsAt(string site) => File.ReadAllLines(service.Folder[$"{site}.csv"])[1..];

    public void Write(string site, string[] rows)
    {
        File.WriteAllLines(service.Folder["next"], [Header, .. rows]);
        File.Move(service.Folder["next"], service.Folder[$"{site}.csv"], overwrite: true);
    }

    /// <summary>Submits a job outside any project, which predicts a column from the diagnoses and the lab value.</summary>
    public Task<uint> SubmitAsync(string target, params string[] keys)
    {
        string[] numbers = target == "stay" ? ["lab", "stay"] : ["lab"];
        string[] flags = target == "stay" ? Names : [.. Names, "died"];
        var fields = flags
            .Select(name => $$"""{"name": "{{name}}", "type": "string", "categories": ["no", "yes"]}""")
            .Concat(numbers.Select(name => $$"""{"name": "{{name}}", "type": "number"}"""));
        string schema = service.Folder.Write($"{target}.json", $$"""{"fields": [{{string.Join(',', fields)}}], "target": "{{target}}"}""");
        string[] work = keys.Contains("task=trees") ? ["rounds=1"] : ["model=linear"];
        string[] parties = [$"parties={service.Sites.Length}", $"sites={string.Join(',', service.Sites)}"];
        return service.SubmitAsync(["project=none", $"schema={schema}", .. parties, .. work, .. keys]);
    }

    /// <summary>Runs a job while the owners decide. Returns its number; null if it waits for a finding, and is therefore stopped.</summary>
    public async Task<uint?> TrainAsync(string target, params string[] keys)
    {
        Findings.Clear();
        uint number = await SubmitAsync(target, keys);
        var end = service.EndOfAsync(number);
        await Polling.UntilAsync(() => end.IsCompleted || !Decide());
        if (end.IsCompleted)
        {
            await service.ResultAsync(number);
            return number;
        }

        await service.UntilWaitingAsync(number, "it waits for its owner's approval");
        await JobCommandAsync("stop", $"{number}");
        await end;
        await Polling.UntilAsync(() => !service.Pending.Any(request => request.Ask.Kind is AskKind.Job or AskKind.Question));
        return null;
    }

    /// <summary>A model's output for a patient without diagnoses, and then the change that each diagnosis makes.</summary>
    public async Task<double[]> WeightsAsync(uint job)
    {
        string folder = service.Folder[$"download-{job}"];
        await JobCommandAsync("download", $"{job}", "--out", folder);
        var probes = Enumerable.Range(-1, Diagnoses + 1).Select(only => Row(false, [.. Names.Select((_, i) => i == only)], 10, 10));
        File.WriteAllLines(service.Folder["probes.csv"], [Header, .. probes]);
        var model = TableModel.Open(Path.Combine(folder, JobClient.Model));
        using var rows = model.OpenRows(service.Folder["probes.csv"]);
        double[] outputs = [.. model.Answer(rows).Select(answer => (double)answer.Outputs.Span[^1])];
        return [outputs[0], .. outputs[1..].Select(output => output - outputs[0])];
    }

    public Task JobCommandAsync(params string[] arguments) => JobCommand.Create().RunAsync([.. arguments, .. service.Connection]);

    /// <summary>Approves what the owners accept. Returns false if one of them does not.</summary>
    public bool Decide()
    {
        foreach (string site in service.Sites)
        {
            foreach (var request in service.RequestsAt(site).Where(request => request.IsPending))
            {
                if (request.Request.Sections.Any(section => section is { Ask.Kind: AskKind.Question, State: RequestState.Pending }))
                {
                    var text = request.Difference ?? request.Text;
                    Findings.Add((site, string.Join('\n', text.Summary.Select(line => line.Text))));
                    if (!AcceptsFindings)
                    {
                        return false;
                    }
                }

                request.Approve();
            }
        }

        return true;
    }

    public ValueTask DisposeAsync() => service.DisposeAsync();

    private static string YesNo(bool value) => value ? "yes" : "no";
}
