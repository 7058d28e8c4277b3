// Exact quantiles and principal components of three clinics' laboratory values.
//   dotnet run                                rehearses on data/
//   dotnet run -- SERVER TOKEN_FILE           runs on a service
//   dotnet run -- site NAME TABLE SERVER      is one of that service's sites
using System.Text.Json;
using DemoFl.Sdk;
using Quantiles;

string[] clinics = ["north", "east", "south"];
string[] columns = ["age", "bmi", "glucose", "triglycerides", "hdl", "systolic"];
double[] probabilities = [0.05, 0.25, 0.5, 0.75, 0.95];

if (args is ["site", var name, var table, var server])
{
    await Federation.JoinAsync(Functions.All.ToParty(name, table), new JoinOptions { Server = server, KeysFolder = $"keys/{name}" });
    return 0;
}

if (args.Length is not (0 or 2))
{
    Console.Error.WriteLine("Give no arguments, or SERVER TOKEN_FILE, or site NAME TABLE SERVER.");
    return 2;
}

Directory.CreateDirectory("results");
await using var sites = await OpenAsync();

// The second call is centred on the first one's means, so that no digits cancel in the cross-products.
var raw = await sites.SumAsync("moments", new() { ["columns"] = columns, ["centre"] = new double[columns.Length] });
long rows = raw.Get<long>("rows");
double[] means = Array.ConvertAll(raw.Get<double[]>("sums"), sum => sum / rows);
var centred = await sites.SumAsync("moments", new() { ["columns"] = columns, ["centre"] = means });
double[][] quantiles = await ExactQuantiles.FindAsync(sites, columns, probabilities, rows);
await sites.CloseAsync();

var components = Component.Of(centred.Get<double[,]>("products"), centred.Get<double[]>("sums"), rows);
var result = new
{
    columns,
    probabilities,
    quantiles,
    components,
};
File.WriteAllText("results/result.json", JsonSerializer.Serialize(result, JsonSerializerOptions.Web));
Picture.Save("results/columns.svg", columns, quantiles, components);
int median = Array.IndexOf(probabilities, 0.5);
foreach (var (i, column) in columns.Index())
{
    Console.WriteLine($"{column, -14} median {quantiles[i][median], 7:G5}   loading on PC1 {components[0].Loadings[i], 6:F3}");
}

return 0;

Task<Sites> OpenAsync()
{
    var job = new JobOptions
    {
        ["schema"] = "schema.json",
        ["complete"] = columns,
        ["purpose"] = "Reference ranges of laboratory values",
        ["max-calls"] = 2 + ExactQuantiles.Calls,
        ["max-numbers"] = 4000,
    };
    var progress = new Progress<FederationProgress>(Console.Error.WriteLine);
    if (args is [var address, var tokenFile])
    {
        job["sites"] = clinics;
        var client = new FederationClient(new() { Server = address, TokenFile = tokenFile });
        return client.OpenAsync(job, new() { Functions = Functions.All }, progress);
    }

    var parties = clinics.Select(clinic => Functions.All.ToParty(clinic, $"data/{clinic}.csv"));
    return Sites.RehearseAsync(parties, job, new() { Folder = "results/rehearsal" }, progress);
}
