using System.Globalization;

namespace DemoFl.Consent.Tests.Histories;

/// <summary>
/// Draws a history of concurrent jobs and their owner's decisions, takes it through the real gate, desk and files, and compares each step
/// with the model. Its asks need no data, so it reaches combinations for which a <see cref="ProjectHistory"/> is too slow.
/// </summary>
internal sealed class RequestHistory : IDisposable
{
    private const string Node = "north";
    private const int Length = 40;
    private const int MaxRunning = 3;

    private static readonly Standing[] Decisions =
    [
        Standing.Approved,
        Standing.Approved,
        Standing.Approved,
        Standing.Approved,
        Standing.Denied,
        Standing.Denied,
        Standing.Pending,
    ];

    private static readonly string[] Findings = ["reading", "question", "cohort", "guarantee"];

    private readonly TemporaryFolder _folder = TemporaryFolder.InMemory();
    private readonly RequestModel _model = new();
    private readonly List<string> _steps = [];
    private readonly List<DrawnJob> _running = [];
    private readonly HashSet<DrawnJob> _ended = [];

    /// <summary>The jobs under whose numbers the server now announces other terms.</summary>
    private readonly HashSet<DrawnJob> _invented = [];

    /// <summary>The verdicts on which jobs wait, which a crash loses.</summary>
    private readonly Dictionary<DrawnJob, Verdict> _waits = [];

    private readonly Random _random;
    private readonly Desk _desk;
    private readonly string _finding;
    private NodeRequests _node;

    /// <summary>The request that the owner has last decided on, whose number she may use again.</summary>
    private Request? _read;

    private int _announcements;
    private int _table = 1;
    private int _findings;
    private int _sites;

    private RequestHistory(int seed)
    {
        _random = new Random(seed);
        _finding = Findings[seed % Findings.Length];
        _desk = new Desk(_folder.Path);
        _node = StartNode();
    }

    /// <summary>The first broken promise with the steps up to it, or null.</summary>
    public string? Violation { get; private set; }

    public int Answers { get; private set; }

    /// <summary>The owner's commands that have crashed between two writes.</summary>
    public int Interruptions { get; private set; }

    private ConsentPlace Jobs => ConsentPlace.OfJobs(_folder.Path, Node);

    private ConsentPlace Dataset => ConsentPlace.OfDataset("table", _folder["table.book"]);

    private Request[] Requests => [.. _desk.RequestsIn([Jobs, Dataset]).OrderBy(Describe, StringComparer.Ordinal)];

    public static RequestHistory Run(int seed)
    {
        using var history = new RequestHistory(seed);
        for (int step = 0; step < Length && history.Violation is null; step++)
        {
            history.TakeStep();
            history.CompareRequests();
        }

        return history;
    }

    public void Dispose() => _folder.Dispose();

    private static Want WantOf(Ask ask)
    {
        int table = ask.Version is "" ? 0 : int.Parse(ask.Version, CultureInfo.InvariantCulture);
        return new Want(ask.Kind, ask.Terms, table, ask.Disclosures?.Length ?? 0);
    }

    private static Want[] WantsOf(Request request) => Array.ConvertAll(request.Sections, section => WantOf(section.Ask));

    private static string[] NamesOf(Request request) => Array.ConvertAll(WantsOf(request), want => want.Name);

    private static string Describe(Request request) => $"[{string.Join(" + ", NamesOf(request))}]";

    private static string Describe(Filing? filing) =>
        filing is null ? "nothing" : $"{filing.Want.Name} ({filing.Standing}{(filing.WasDenied ? ", after a denial" : "")})";

    private static Filing FilingOf(FiledSection section) =>
        new(WantOf(section.Ask), Enum.Parse<Standing>($"{section.State}"), section.Decision.WasDenied);

    private static Outcome OutcomeOf(Verdict verdict) =>
        verdict.Blocking switch
        {
            null => Outcome.Passes,
            { IsDenial: true } => Outcome.IsDenied,
            _ => Outcome.Asks,
        };

    private NodeRequests StartNode() => new(_folder.Path, Node, _ => _announcements++);

    private T Any<T>(IEnumerable<T> choices) => _random.GetItems<T>([.. choices], 1)[0];

    private void Require(bool holds, string broken)
    {
        if (!holds)
        {
            Violation ??= $"{broken}, after: {string.Join("; ", _steps)}";
        }
    }

    private void TakeStep()
    {
        Action step = _random.Next(100) switch
        {
            _ when _running is [] => Submit,
            < 10 when _running.Count < MaxRunning => Submit,
            < 38 => () => Ask(Any(_running)),
            < 64 => () => DecideAny(isWhole: true),
            < 74 => () => DecideAny(isWhole: false),
            < 79 => DecideByEarlierNumber,
            < 87 => End,
            < 89 when _ended.Count > 0 => Resume,
            < 92 => Invent,
            < 98 => ChangeData,
            _ => Crash,
        };
        step();
    }

    private void Submit()
    {
        uint number = (uint)(_running.Count + _ended.Count + 1);
        var job = new DrawnJob(number, Any(Enum.GetValues<JobForm>()), _random.Next(2), Waits: _random.Next(2) == 0);
        _steps.Add($"submit {number} ({job.Form} {job.Variant}{(job.Waits ? ", waits" : "")})");
        _running.Add(job);
        Ask(job);
    }

    private void Resume()
    {
        var job = Any(_ended.OrderBy(ended => ended.Number));
        _steps.Add($"resume {job.Number}");
        _ended.Remove(job);
        _running.Add(job);
        Ask(job);
    }

    private void Invent()
    {
        var job = Any(_running);
        _steps.Add($"announce other terms for {job.Number}");
        _invented.SymmetricExceptWith([job]);
        Ask(job);
    }

    /// <summary>One job ends, or all do while the node is down.</summary>
    private void End()
    {
        DrawnJob[] jobs = [Any(_running)];
        if (_random.Next(4) == 0)
        {
            jobs = [.. _running];
            Crash();
        }

        foreach (var job in jobs)
        {
            _steps.Add($"end {job.Number}");
            _running.Remove(job);
            _waits.Remove(job);
            _ended.Add(job);
        }

        _model.Close(_ended);
        _node.Close((run, _) => _ended.Any(job => job.Run == run));
    }

    private void ChangeData()
    {
        int change = _random.Next(3);
        _table += change == 0 ? 1 : 0;
        _findings += change == 1 ? 1 : 0;
        _sites += change == 2 ? 1 : 0;
        _steps.Add($"table {_table}, findings {_findings}, sites {_sites}");
    }

    private void Crash()
    {
        _steps.Add("crash");
        _waits.Clear();
        _node = StartNode();
    }

    /// <summary>The node joins a job, and then answers its round.</summary>
    private void Ask(DrawnJob job)
    {
        _steps.Add($"ask {job.Number}");
        var gate = new Gate
        {
            Job = new AskingJob(job.Run, job.Number) { WaitsInRounds = job.Waits },
            Requests = _node,
        };
        var atJoin = job.AtJoin(_table, _findings, _invented.Contains(job) ? 1 : 0);
        var verdict = Join(job, gate, atJoin);
        if (verdict.Blocking is null)
        {
            var inRound = job.InRound(_sites, _finding);
            verdict = gate.DecideInRound(SectionsOf(job, inRound));
            Compare(verdict, inRound, _model.Ask(job, inRound));
        }

        _waits[job] = verdict;
        Answers += verdict.Blocking is null ? 1 : 0;
        if (OutcomeOf(verdict) == Outcome.Asks)
        {
            Require(verdict.Request!.Lead.State == RequestState.Pending, "a job waits for a request that is not pending");
        }
    }

    private Verdict Join(DrawnJob job, Gate gate, Need[] needs)
    {
        bool isPersonDecided = _model.Has(Want.Person, Standing.Approved) || _model.Has(Want.Person, Standing.Denied);
        Need[] mentioned = job.Variant == 0 && !isPersonDecided ? [new Need(Want.Person, IsAwaited: false)] : [];
        _announcements = 0;
        _node.Gather(gate.Job!);
        Array.ForEach(SectionsOf(job, mentioned), gate.Mention);
        var verdict = gate.Decide(SectionsOf(job, needs));
        gate.Decide(_node.TakeHeld(gate.Job));

        Require(_announcements <= 1, "the owner is told of one request twice");
        Compare(verdict, needs, _model.Ask(job, needs));
        _model.Ask(job, mentioned);
        return verdict;
    }

    private void Compare(Verdict verdict, Need[] needs, Outcome expected)
    {
        var outcome = OutcomeOf(verdict);
        Require(outcome != Outcome.Passes || expected == Outcome.Passes, "an answer leaves without a grant");
        Require(outcome == Outcome.Passes || expected != Outcome.Passes, "a job with all its grants is not answered");
        Require(outcome == expected, expected == Outcome.IsDenied ? "a denial is lost" : "a job is denied although its owner has not");

        var granted = needs.Select(need => need.Want).Except(verdict.Objections.Select(objection => WantOf(objection.Section.Ask)));
        Require(outcome != Outcome.Passes || granted.All(_model.IsGranted), "own figures leave without a grant");
    }

    private Section[] SectionsOf(DrawnJob job, Need[] needs)
    {
        return Array.ConvertAll(needs, need => SectionOf(need.Want) with { IsAwaited = need.IsAwaited });

        Section SectionOf(Want want)
        {
            if (want.Kind == AskKind.Job)
            {
                var request = new JobRequest(want.Terms, job.Run, job.Number, "", "functions", "", "", "", [], [], []);
                return new Section(Jobs, DemoFl.Consent.Ask.OfJob(request));
            }

            var ask = new Ask(want.Kind, want.Terms, want.Name)
            {
                Version = want.Table == 0 ? "" : $"{want.Table}",
                Disclosures = [.. Enumerable.Range(0, want.Findings).Select(finding => $"finding {finding}")],
            };
            return new Section(Dataset, ask);
        }
    }

    /// <summary>The owner reads a request, mostly a pending one. Now and then the data changes before she decides.</summary>
    private void DecideAny(bool isWhole)
    {
        var all = Requests;
        var pending = Array.FindAll(all, request => request.Lead.State == RequestState.Pending);
        if (all is [])
        {
            return;
        }

        var read = Any(pending is [] || _random.Next(5) == 0 ? all : pending);
        _read = _desk.Numbered([read])[0];
        if (_random.Next(8) == 0)
        {
            ChangeData();
            Ask(Any(_running));
        }

        read = isWhole ? read : new Request([Any(read.Sections)]);
        var decision = Any(Decisions);
        var present = Array.Find(Requests, now => now.Digest == read.Digest);

        // If only its lead or its further sections have changed, she must read it again, but no version is at stake.
        if (present is not null || read.Sections is [_] || !WantsOf(read).All(_model.IsCurrent))
        {
            Decide(present ?? read, decision);
        }
    }

    private void DecideByEarlierNumber()
    {
        var found = Array.Find(_desk.Numbered(Requests), request => request.Number == _read?.Number);
        if (found is null || _read is not { Sections.Length: > 1 })
        {
            return;
        }

        // A section that has outlived its request keeps the number, unless it is an open option.
        bool keepsNumber = found.Sections is [not { Ask.IsOptional: true, State: RequestState.Pending }];
        bool hasSameLead = keepsNumber || found.Lead.Ask.IsOptional == _read.Lead.Ask.IsOptional;
        _steps.Add($"use the number of {Describe(_read)}");
        Require(!WantsOf(found).Except(WantsOf(_read)).Any(), "a number stands for other sections than the owner has read");
        Require(hasSameLead, "a number stands for a job and for one of its options");
        Decide(found, Any(Decisions));
    }

    private void Decide(Request request, Standing decision)
    {
        int writes = request.Sections.Length > 1 && _random.Next(4) == 0 ? 1 + _random.Next(2) : int.MaxValue;
        bool isCurrent = WantsOf(request).All(_model.IsCurrent);
        bool isPossible = decision != Standing.Approved || _model.MayApprove(WantsOf(request));
        _steps.Add($"{decision} {Describe(request)}");
        List<Want> written = [];
        try
        {
            var decided = _desk.Decide(request, Enum.Parse<RequestState>($"{decision}"), note: "", Write);
            Require(isCurrent || written is [], "a decision holds for a version that the owner has not read");
            Require(isPossible || written is [], "an approval lifts the denial of a section");
            Require(!isCurrent || !isPossible || decided is not null, "a decision is not recorded");
            if (isCurrent && isPossible)
            {
                _model.Decide(WantsOf(request), WantOf(request.Lead.Ask), decision);
            }
        }
        catch (OperationCanceledException)
        {
            Interruptions++;
            _steps.Add($"its command crashes after {writes} writes");
            Require(isCurrent, "a decision holds for a version that the owner has not read");
            written.ForEach(want => _model.Set(want, decision));
            if (decision == Standing.Approved && written.Any(want => !want.IsOptional))
            {
                var options = WantsOf(request).Where(want => want.IsOptional);
                Require(!options.Any(want => _model.Has(want, Standing.Pending)), "a job can start before its options are decided");
            }
        }

        bool Write(FiledSection section, Func<bool> apply)
        {
            if (!apply())
            {
                return false;
            }

            written.Add(WantOf(section.Ask));
            return written.Count < writes ? true : throw new OperationCanceledException();
        }
    }

    private void CompareRequests()
    {
        var requests = Requests;
        var shown = requests.SelectMany(request => request.Sections).Select(FilingOf).ToHashSet();
        var missing = _model.Filings.Except(shown).FirstOrDefault();
        var surplus = shown.Except(_model.Filings).FirstOrDefault();
        Require(missing is null && surplus is null, $"the owner's list has {Describe(surplus)} in place of {Describe(missing)}");
        foreach (var job in _running)
        {
            string[] pending = _model.PendingOf(job);
            bool isWhole = pending is [] || requests.Any(request => !pending.Except(NamesOf(request)).Any());
            Require(isWhole, $"job {job.Number} has more than one pending request");

            bool isStopped = _node.Used.Revoked(new AskingJob(job.Run, job.Number)).Any();
            Require(isStopped || !_model.HasLostApproval(job), $"job {job.Number} goes on after the revocation of a finding");
            Require(!isStopped || _model.HasLostApproval(job), $"job {job.Number} is stopped although its findings are approved");
        }

        foreach (var (job, verdict) in _waits.Where(wait => OutcomeOf(wait.Value) == Outcome.Asks))
        {
            var awaited = verdict.Objections.Where(objection => objection.Blocks).Select(objection => WantOf(objection.Section.Ask));
            bool isPending = awaited.All(want => _model.Has(want, Standing.Pending));
            Require(isPending || verdict.IsOutdated(), $"job {job.Number} keeps waiting after a decision");
        }
    }
}
