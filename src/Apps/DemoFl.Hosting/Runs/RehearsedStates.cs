using DemoFl.Coordinator.Storage;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Sites;
using DemoFl.Storage;

namespace DemoFl.Hosting.Runs;

/// <summary>
/// The parties' state folders in local runs of a job's code. As at a node, a state belongs to the code, the data and the run's final
/// model. A later run finds it in the run folder that has the model's file.
/// </summary>
internal sealed class RehearsedStates(JobValues job, RunOptions options, CodeArchive code)
{
    private const string LocalName = "local";

    /// <summary>A file beside a state folder, with the lines of <see cref="OriginOf"/>.</summary>
    private const string OriginName = "origin";

    private readonly Dictionary<string, string> _hashes = [];

    public static string DataOf(LocalParty party) => DataSettings.CodePathOf(party.Trainer!)!;

    /// <summary>The party's folder in this run. Its state belongs to no model until <see cref="NoteResult"/>.</summary>
    public string Open(LocalParty party)
    {
        string folder = Directory.CreateDirectory(FolderOf(party)).FullName;
        File.Delete(Path.Combine(folder, OriginName));
        return folder;
    }

    /// <summary>The party's state folder for the job's start model, or null.</summary>
    public string? OfStart(LocalParty party) => Of([JobInput.Start], party).Values.FirstOrDefault();

    /// <summary>The party's state folders for the models that the job evaluates, by each model's hash.</summary>
    public Dictionary<string, string> OfModels(LocalParty party) => Of(JobInput.Models, party);

    /// <summary>Records that the parties' states belong to the model of the run's last checkpoint, if that is one.</summary>
    public void NoteResult(string? checkpoint)
    {
        if (checkpoint is null || Path.GetExtension(checkpoint) != CheckpointSeries.Tensors)
        {
            return;
        }

        foreach (var party in options.Parties.Where(party => CodeJobFolder.HasState(FolderOf(party))))
        {
            File.WriteAllLines(Path.Combine(FolderOf(party), OriginName), OriginOf(party, checkpoint));
        }
    }

    /// <summary>The parties' folders of the finished run that has a file, at its top or among its checkpoints.</summary>
    private static IEnumerable<string> FoldersBeside(string model)
    {
        string folder = Path.GetDirectoryName(model)!;
        string run = Path.GetFileName(folder) == RunFiles.Checkpoints ? Path.GetDirectoryName(folder)! : folder;
        string local = Path.Combine(run, LocalName);
        return Directory.Exists(local) ? Directory.GetDirectories(local).Where(own => File.Exists(Path.Combine(own, OriginName))) : [];
    }

    private string FolderOf(LocalParty party) => Path.Combine(options.Folder, LocalName, party.Name);

    private string[] OriginOf(LocalParty party, string model) => [code.Hash, DataOf(party), HashOf(model)];

    private bool HasOrigin(string folder, LocalParty party, string model) =>
        File.ReadLines(Path.Combine(folder, OriginName)).SequenceEqual(OriginOf(party, model));

    private Dictionary<string, string> Of(IReadOnlyList<JobInput> inputs, LocalParty party)
    {
        Dictionary<string, string> states = [];
        foreach (var (_, model) in job.Inputs.Where(named => inputs.Contains(named.Input) && File.Exists(named.Path)))
        {
            var matching = FoldersBeside(Path.GetFullPath(model)).Where(folder => HasOrigin(folder, party, model));

            // Parties may share one sample of data, and then only their names tell them apart.
            string? maker = matching.MaxBy(folder => Path.GetFileName(folder) == party.Name);
            if (maker is not null)
            {
                states[HashOf(model)] = Path.Combine(maker, CodeSite.StateName);
            }
        }

        return states;
    }

    /// <summary>The hash by which the protocol knows the model in a file.</summary>
    private string HashOf(string model)
    {
        if (!_hashes.TryGetValue(model, out string? hash))
        {
            using var file = File.OpenRead(model);
            var (_, values, _) = Safetensors.Load(file);
            hash = $"{values.Hash}";
            _hashes[model] = hash;
        }

        return hash;
    }
}
