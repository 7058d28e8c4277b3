using System.Collections.Concurrent;
using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Storage;
using DemoFl.Wire;

namespace DemoFl.Sites;

/// <summary>The datasets of a process, as its command line gives them.</summary>
/// <param name="Specs">Each dataset's <c>--data</c> value or <c>trainer:ADDRESS</c>, by name.</param>
/// <param name="Partition">Applies to every dataset that the node holds itself.</param>
/// <param name="Threads">The cores for training.</param>
internal sealed record DataSettings(IReadOnlyDictionary<string, string> Specs, DataPartition Partition, int Threads)
{
    /// <summary>The name of the dataset for jobs that name none.</summary>
    public const string Unnamed = "";

    public const string TrainerPrefix = "trainer:";

    /// <summary>Marks a file or folder that only jobs' own code reads.</summary>
    public const string CodePrefix = "code:";

    /// <summary>Marks the file that describes a <see cref="DataService"/>, which only jobs' own code queries.</summary>
    public const string ServicePrefix = "service:";

    /// <summary>Stands for one of <see cref="DatasetCatalog.OwnTrainers"/>.</summary>
    public const string OwnTrainer = "trainer:in-process";

    /// <summary>Stands for the data of a party whose <see cref="SiteSettings.OwnFunctions"/> hold it, and that has no trainer.</summary>
    public const string OwnFunctions = "trainer:functions";

    /// <summary>The services by their files. Each is read once, so its address cannot change under a running job's approval.</summary>
    private readonly ConcurrentDictionary<string, DataService> _services = new();

    /// <summary>The names that the server may know.</summary>
    public IReadOnlyList<string> Listed { get; private init; } = [];

    /// <summary>The settings of a node without data.</summary>
    public static DataSettings Empty { get; } = new(new Dictionary<string, string>(), new DataPartition(), Threads: 1);

    public bool IsEmpty => Specs.Count == 0;

    public bool HasTrainer => Specs.Values.Any(IsTrainer);

    public static bool IsTrainer(string spec) => spec.StartsWith(TrainerPrefix, StringComparison.Ordinal);

    /// <summary>The default runtime, or after <see cref="In"/> that of one job.</summary>
    public CodeSettings Code { get; init; } = new();

    /// <summary>The runtimes that a job can choose by name.</summary>
    public IReadOnlyList<CodeSettings> Runtimes { get; init; } = [];

    /// <summary>Whether the owner has opted in to code in any runtime.</summary>
    public bool HasInterpreter => Code.HasInterpreter || Runtimes.Count > 0;

    /// <summary>These datasets with a named runtime as their <see cref="Code"/>; null if there is none of that name.</summary>
    public DataSettings? In(string runtime) =>
        Runtimes.FirstOrDefault(named => named.Name == runtime) is { } found
            ? this with
            {
                Code = found with { Hidden = Code.Hidden },
            }
            : null;

    /// <summary>These datasets in each runtime that has an interpreter.</summary>
    public IEnumerable<DataSettings> InEachRuntime() =>
        Runtimes.Select(named => In(named.Name)!).Prepend(this).Where(data => data.Code.HasInterpreter);

    /// <summary>The full paths of the datasets that are offered to jobs' code.</summary>
    public IEnumerable<string> CodePaths => Specs.Values.Select(PathForCode).OfType<string>().Distinct();

    public bool TakesCode => CodePaths.Any();

    /// <summary>False if a job's code could read the node's keys.</summary>
    public bool MayLead => Runtimes.Append(Code).All(runtime => runtime.Sandbox != SandboxKind.None);

    /// <summary>The full path of a dataset for jobs' code, which for a service is that of its file; null for any other.</summary>
    public static string? CodePathOf(string spec) => PathAfter(CodePrefix, spec) ?? ServicePathOf(spec);

    /// <summary>The full path of a service's file; null for any other dataset.</summary>
    public static string? ServicePathOf(string spec) => PathAfter(ServicePrefix, spec);

    /// <summary>The dataset for a job's code on the user's own machine, which is given as a path or as <c>service:FILE</c>.</summary>
    /// <inheritdoc cref="RequireCodeData" path="/exception"/>
    public static string OwnCodeSpec(string data) =>
        ServicePathOf(data) is { } file
            ? ServicePrefix + file
            : CodePrefix + RequireCodeData(Path.GetFullPath(Tables.HomePath.Locate(data)));

    /// <summary>The service that a dataset is, or null.</summary>
    /// <inheritdoc cref="ServiceFile.Read" path="/exception"/>
    public DataService? ServiceOf(string spec) => ServicePathOf(spec) is { } file ? _services.GetOrAdd(file, ServiceFile.Read) : null;

    /// <summary>The service that one of the <see cref="CodePaths"/> describes, or null.</summary>
    public DataService? ServiceAt(string path) =>
        Specs.Values.Any(spec => ServicePathOf(spec) == path) ? ServiceOf(ServicePrefix + path) : null;

    /// <summary>The service of a job's dataset; null if it is none, or the node lacks it.</summary>
    public DataService? ServiceNamed(string? dataset) => Specs.TryGetValue(dataset ?? Unnamed, out string? spec) ? ServiceOf(spec) : null;

    /// <summary>The same, or the full path of a table if the owner has named an interpreter. The node itself reads such a table.</summary>
    public string? PathForCode(string spec) =>
        HasInterpreter && Datasets.IsTable(spec) ? Path.GetFullPath(Datasets.PlaceOf(spec)!) : CodePathOf(spec);

    /// <exception cref="CliException">There is no such path.</exception>
    public static string RequireCodeData(string path) =>
        Path.Exists(path) ? path : throw new CliException($"There is no {path}. Name the file or folder that the job's code reads.");

    /// <summary>The names of the datasets that a job's code on this path can read, in whole or in part.</summary>
    public IEnumerable<string> ExposedBy(string data)
    {
        if (Code.Sandbox == SandboxKind.None)
        {
            return Specs.Keys;
        }

        return Specs.Keys.Where(name => PathOf(Specs[name]) is { } path && Encloses(path, data));
    }

    private static string? PathAfter(string prefix, string spec) =>
        spec.StartsWith(prefix, StringComparison.Ordinal) && spec.Length > prefix.Length
            ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(Tables.HomePath.Locate(spec[prefix.Length..])))
            : null;

    private static string? PathOf(string spec) => CodePathOf(spec) ?? Datasets.PlaceOf(spec);

    private static bool Encloses(string outer, string inner) =>
        $"{Links.RealPath(inner)}/".StartsWith($"{Links.RealPath(outer)}/", StringComparison.Ordinal);

    /// <summary><see cref="Code"/> for one path, with the owner's files and other datasets hidden.</summary>
    /// <param name="owner">The owner.</param>
    /// <param name="data">The full path of the code's dataset.</param>
    /// <param name="showsData">False for a table that the node hands over, whose file is then hidden too.</param>
    public CodeSettings CodeFor(DataOwner owner, string data, bool showsData = true)
    {
        // A key may be a link, and a table's log need not exist yet.
        string[] keys = Directory.Exists(owner.Keys) ? Directory.GetFiles(owner.Keys, "*.key") : [];
        var logs = Specs.Values.Select(Datasets.PlaceOf).Where(Path.Exists).Select(table => OwnerTableSource.BookOf(table!, 1, 0));
        var trainers = Specs.Values.Where(IsTrainer);
        var sockets = trainers.Select(spec => spec.Split(':', 3) is [_, "unix", var path] ? path : null);
        var others = Specs.Values.Select(PathOf).Where(path => path is not null && !(showsData && Encloses(path, data)));

        // The sockets to a service and its password lie in the temporary folder while a job starts.
        var credentials = Specs
            .Values.Select(ServiceOf)
            .OfType<DataService>()
            .SelectMany(service => service.Files.Append(Path.GetTempPath()));
        string?[] own = [owner.Keys, owner.State, owner.PolicyFile, .. keys, .. logs, .. sockets, .. others];
        var located = own.OfType<string>().Concat(credentials).Select(Tables.HomePath.Locate);

        // An allocation has another working directory.
        return Code with
        {
            Hidden = [.. Code.Hidden.Concat(located).Select(path => Path.GetFullPath(path))],
            State = owner.State,
            Service = ServiceAt(data),
        };
    }

    /// <summary>A dataset, by default the unnamed one; null if a trainer holds it.</summary>
    public DataSource? SourceFor(DataOwner owner, string name = Unnamed) => SourceFor(owner, owner.Policy, name);

    /// <summary>A dataset under a given policy; null if a trainer holds it.</summary>
    public DataSource? SourceFor(DataOwner owner, OwnerPolicy? policy, string name)
    {
        string spec = Specs[name];
        if (IsTrainer(spec) || CodePathOf(spec) is not null)
        {
            return null;
        }

        return new DataSource(spec, Partition, new(policy?.Columns, policy?.DataShare ?? 1), owner.State)
        {
            IsAudited = policy?.LevelOf(name) == Privacy.ProtectionLevel.Audited,
            Notifier = owner.Notifier,
            Log = owner.Logs.GetValueOrDefault(name),
        };
    }

    /// <summary>The disclosure logs of the datasets that have a path, by name.</summary>
    public Dictionary<string, DatasetLog> LogsOf(string node, string state, Action<string> tell)
    {
        var paths = Specs
            .Where(spec => Datasets.PlaceOf(spec.Value) is not null)
            .ToDictionary(spec => spec.Key, spec => Datasets.PlaceOf(spec.Value)!);
        return paths.Keys.ToDictionary(name => name, LogOf);

        DatasetLog LogOf(string name) =>
            new(paths[name], state, Datasets.ReaderOf(Specs[name]))
            {
                Node = node,
                Name = name,
                Offered = [.. paths.Values],
                Tell = tell,
            };
    }

    /// <summary>The first party's view of the unnamed dataset.</summary>
    public PartyDataset ViewFor(DataOwner owner, int minRows) =>
        SourceFor(owner) is { } source
            ? LocalDataset.View(source, 0, minRows, keepsBook: true)
            : TrainerDataset.View(minRows, keepsBook: true);

    /// <summary>Adds datasets given as NAME=DATA.</summary>
    /// <exception cref="CliException">One is malformed or repeated, or a listed name is unknown.</exception>
    public DataSettings WithNamed(IReadOnlyList<string> named, IReadOnlyList<string> listed)
    {
        var specs = new Dictionary<string, string>(Specs);
        foreach (string text in named)
        {
            if (text.Split('=', 2) is not [not QueryKey.None and var name, not "" and var spec] || !NodeName.IsValid(name))
            {
                throw new CliException($"--dataset {text} is not NAME=DATA. A name is not 'none', and has {NodeName.Rule}.");
            }

            if (!specs.TryAdd(name, spec))
            {
                throw new CliException($"--dataset {name} is given twice. Give each dataset its own name.");
            }
        }

        if (listed.FirstOrDefault(name => name == Unnamed || !specs.ContainsKey(name)) is { } unknown)
        {
            throw new CliException($"--list-dataset {unknown} names no dataset of this node. Add it with --dataset NAME=DATA.");
        }

        if (listed.Count > NodeReports.MaxDatasets)
        {
            throw new CliException($"--list-dataset is given {listed.Count} times. List at most {NodeReports.MaxDatasets} datasets.");
        }

        return this with
        {
            Specs = specs,
            Listed = [.. listed.Distinct().Order(StringComparer.Ordinal)],
        };
    }
}
