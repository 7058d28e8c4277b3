using DemoFl.Analytics.BySite;
using DemoFl.Jobs;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Reporting;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Levels;

/// <summary>Sites' tables and disclosure logs, and the questions that a <see cref="DirectFederation"/> asks of them.</summary>
internal sealed class Hospitals
{
    public const string Schema = """
        {"target": "y", "fields": [
          {"name": "age", "type": "number", "constraints": {"minimum": 0, "maximum": 120}},
          {"name": "load", "type": "number"},
          {"name": "job", "type": "string", "categories": ["clerk", "nurse", "cook", "mayor"]},
          {"name": "sex", "type": "string", "categories": ["f", "m"]},
          {"name": "y", "type": "number", "constraints": {"minimum": 0, "maximum": 100}}]}
        """;

    private readonly TemporaryFolder _folder;
    private readonly string _header = "age,load,job,sex,y";
    private RunId _run;

    public Hospitals(TemporaryFolder folder, int sites = 3, int rows = 150)
    {
        var random = new Random(5);
        string[] jobs = ["clerk", "nurse", "cook"];
        string Row(int i) =>
            FormattableString.Invariant($"{random.Next(2000, 8000) / 100.0},,{jobs[i % 3]},{"fm"[i % 2]},{random.Next(1, 99)}");
        _folder = folder;
        Rows = [.. Enumerable.Range(0, sites).Select(_ => Enumerable.Range(0, rows).Select(Row).ToList())];
        folder.Write("schema.json", Schema);
    }

    /// <summary>Sites with other tables, each with its header.</summary>
    public Hospitals(TemporaryFolder folder, string schema, string[][] tables)
    {
        _folder = folder;
        _header = tables[0][0];
        Rows = [.. tables.Select(lines => lines[1..].ToList())];
        folder.Write("schema.json", schema);
    }

    /// <summary>Each site's lines. The column load is empty, and nobody is a mayor.</summary>
    public List<List<string>> Rows { get; }

    /// <summary>Makes a site's dataset from its file, for each question.</summary>
    public Func<string, OwnerTableSource> Offer { get; set; } = path => Datasets.TableOf($"csv:{path}", DatasetLimits.None);

    /// <summary>Appended to each file's path, as in <c>,mapping=FILE</c>.</summary>
    public string Options { get; init; } = "";

    /// <summary>Each owner's policy on their site's own figures; null for sites that do not know their ids.</summary>
    public bool?[]? Consents { get; set; }

    /// <summary>Changes each state before the server broadcasts it.</summary>
    public Func<SubjectState, SubjectState> Tamper { get; set; } = state => state;

    public bool KeepsBooks { get; set; } = true;

    /// <summary>Whether the server runs each task as it does for one user's own data.</summary>
    public bool IsLocalRun { get; init; }

    /// <summary>Whether the owners accept level audited, and so are asked about no filter, reading or finding of the linear test.</summary>
    public bool IsAudited { get; set; }

    /// <summary>The last job's rounds.</summary>
    public List<PlayedRound> Seen { get; } = [];

    /// <summary>The last job's answers that were not blank.</summary>
    public int Answers { get; private set; }

    /// <summary>A site's id, as the stored states and logs of earlier releases have it.</summary>
    public static NodeId IdOf(int site) => new(Hash256.Of([(byte)site]));

    public LoggedQuestion[] QuestionsAt(int site) => QuestionLog.Read(SourceOf(site).Book);

    public OwnerTableSource SourceOf(int site)
    {
        string path = _folder.Write($"{site}.csv", $"{_header}\n{string.Join('\n', Rows[site])}\n");
        return Offer(path + Options) with { IsAudited = IsAudited };
    }

    public static TableSchema ParsedSchema() => TableSchema.Parse(System.Text.Encoding.UTF8.GetBytes(Schema));

    public JobValues ValuesOf(string job) =>
        JobFile.Read(
            null,
            [
                .. $"task={job}".Split(job.Contains('|', StringComparison.Ordinal) ? " | " : " "),
                $"schema={(job.StartsWith('h') ? "none" : _folder["schema.json"])}",
            ]
        );

    /// <param name="job">The task, then settings, separated by spaces or else by bars.</param>
    /// <param name="subject">Replaces the name in the round requests.</param>
    /// <param name="stored">The state to resume from; null to begin.</param>
    public async Task<TaskResult> AskAsync(string job, string? subject = null, SubjectState? stored = null)
    {
        var values = ValuesOf(job);
        var made = JobFactory.Make(values);
        made = IsLocalRun ? made with { Subject = made.Subject!.ForLocalRun() } : made;
        var sites = NewSites();
        for (int site = 0; site < Rows.Count; site++)
        {
            sites.Join(site, HandlersOf(SourceOf(site), site));
        }

        Answers = 0;
        var federation = NextRun(made, sites, Tamper, subject);
        return ResultOf(values, await federation.FinishAsync(stored ?? made.Begin!));
    }

    /// <summary>Prepares a job's run on these sites, with a new id. Its rounds replace <see cref="Seen"/>.</summary>
    public DirectFederation NextRun(Job job, DirectSites sites, Func<SubjectState, SubjectState>? tamper = null, string? subject = null)
    {
        Seen.Clear();
        sites.StoredIdOf = IdOf;
        _run = new RunId(_run.Value + 1);
        return new DirectFederation(job.About)
        {
            Sites = sites,
            Rules = DirectFederation.QueryRules with { Run = _run },
            LongestAnswer = job.Parameters.Length,
            Subject = subject,
            Tamper = tamper ?? (state => state),
            Rounds = Seen,
        };
    }

    public TaskResult ResultOf(JobValues job, SubjectState last) =>
        ((QueryTask)job.Task).Result(_folder.Write("last.state", last.Content.ToArray()));

    /// <summary>Has every site answer the first round of trees.</summary>
    public async Task BeginAsync(string job)
    {
        var made = JobFactory.Make(ValuesOf(job));
        var question = (SubjectQuestion)((NextStep.Ask)made.About.Next(made.Begin!)).Question;
        var sites = new DirectSites();
        for (int site = 0; site < Rows.Count; site++)
        {
            var source = SourceOf(site);
            var dataset = new PartyDataset(_ => [], () => source, 10, KeepsBooks) { Filter = made.Table!.FilterText };
            sites.Join(site, TaskRegistry.HandlersFor(TaskRegistry.Consents, dataset));
        }

        _run = new RunId(_run.Value + 1);
        await sites.SumAsync(OrderOf(question.Terms), made.Begin!);
    }

    public async Task<string> RefusalAsync(string job, string? subject = null) =>
        (await Assert.ThrowsAsync<NoAnswerException>(() => AskAsync(job, subject))).Message;

    public SubjectOrder OrderOf(SubjectTerms terms, int dropouts = 0) =>
        new(_run, new Round(1), terms, Layout.Masked, [.. Rows.Select((_, site) => IdOf(site))], Rows.Count - dropouts, default, default);

    public Task<RoundSum> SumAsync(IEnumerable<IPartySubject> parties, SubjectOrder order, SubjectState state) =>
        NewSites([.. parties]).SumAsync(order, state);

    /// <summary>The recorded logs of release 3 list the ids by site.</summary>
    private DirectSites NewSites(params IPartySubject[] parties) =>
        new(parties)
        {
            ContentAt = Consents is null ? null : SigningNode.At,
            Intercept = CountAnswer,
            KeepsSiteOrder = true,
        };

    private PartyAnswer CountAnswer(int site, RoundOrder order, PartyAnswer answer)
    {
        Answers += answer is BlankAnswer ? 0 : 1;
        return answer;
    }

    private Dictionary<string, IPartySubject> HandlersOf(OwnerTableSource source, int site) =>
        TaskRegistry.HandlersFor(
            TaskRegistry.Queries.Select(task => task.Name),
            new PartyDataset(
                name => Datasets.LoadColumn($"csv:{source.Path}{Options}", name, DatasetLimits.None),
                () => source,
                10,
                KeepsBooks
            )
            {
                Gate = new() { Author = "analyst" },
                Owner = new SiteOwner($"site-{site}") { Consents = Consents?[site] },
            }
        );
}
