using DemoFl.Cli.Commands;
using DemoFl.Cli.Commands.Projects;
using DemoFl.Diagnostics;
using DemoFl.Node.Owner;
using DemoFl.Privacy;
using DemoFl.Sites;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Consent.Tests.Histories;

/// <summary>Takes a node, its owner and a server through the steps of a history, and compares each answer with the model.</summary>
internal sealed class ProjectHistory : IAsyncDisposable
{
    private const int Persons = 160;

    private static readonly DateOnly FirstDay = new(2030, 1, 1);

    private readonly TemporaryFolder _folder = TemporaryFolder.InMemory();
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(FirstDay, new TimeOnly(23, 0), TimeSpan.Zero));
    private readonly OtherBooks _leader = new();
    private readonly Step _proposal;
    private readonly ProjectModel _model;
    private readonly InventingServer _server;
    private OwnerPolicy _policy;
    private OwnedNode _node = null!;
    private ServedJob _proposalJob = null!;
    private ServedJob? _job;

    /// <summary>The last job, if a proposal has come since.</summary>
    private ServedJob? _suspended;

    /// <summary>The IDs of the sections that have become pending while the last job has asked.</summary>
    private readonly HashSet<string> _sections = [];

    /// <summary>Whether a job outside the project may have failed in a round, which leaves its request.</summary>
    private bool _mayHaveLeftRequest;

    private ProjectHistory(Step proposal)
    {
        _proposal = proposal;
        var level = proposal.Has(Trait.Audited) ? ProtectionLevel.Audited : ProtectionLevel.Strict;
        _policy = new OwnerPolicy { Levels = new Dictionary<string, ProtectionLevel> { [""] = level } };
        _model = new ProjectModel(proposal);
        _server = new InventingServer(_folder, proposal, FirstDay);
    }

    /// <summary>For each step that asks for an answer, + if one has left and - if not.</summary>
    public string Outcomes { get; private set; } = "";

    /// <summary>The answers that the model has demanded.</summary>
    public int Demanded { get; private set; }

    /// <summary>The announced jobs with an invented part.</summary>
    public int Invented { get; private set; }

    /// <summary>The first broken promise with the steps up to it, or null.</summary>
    public string? Violation { get; private set; }

    private string State => _folder["node"];

    private ShownRequest[] Requests => ShownRequest.Unnumbered(State, new ApprovalPlaces(State).All());

    /// <summary>A node that took a job on another dataset would ask about the project again, and the owner would decide alike.</summary>
    private StewardedProject[] Projects => StewardedProject.In(Requests.Where(shown => shown.Ask.Terms == _server.Terms.Text));

    private IEnumerable<Ask> PendingAsks =>
        Requests.SelectMany(shown => shown.Request.Sections).Where(section => section.State == RequestState.Pending).Select(one => one.Ask);

    public static async Task<ProjectHistory> RunAsync(Step[] steps)
    {
        DiagnosticSink.Current = new DiagnosticSink(_ => { });
        await using var history = new ProjectHistory(steps[0]);
        await history.StartAsync();
        for (int index = 1; index < steps.Length && history.Violation is null; index++)
        {
            string sofar = string.Join(", ", steps[..(index + 1)].AsEnumerable());
            try
            {
                history.Violation = await history.TakeAsync(steps[index]) is { } broken ? $"{broken}, after: {sofar}" : null;
            }
            catch (Exception e)
            {
                throw new InvalidOperationException($"The history has failed after: {sofar}", e);
            }
        }

        return history;
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _leader.Dispose();
        _folder.Dispose();
    }

    private static IEnumerable<string> RowsOf(TableState table)
    {
        var random = new Random(table.Generation);
        yield return "age,dose,days,arm,died,secret";
        for (int row = 0; row < Persons; row++)
        {
            int change = row < table.Touched ? 1 : 0;

            // The rows that change are in every cohort.
            int youngest = row < 2 ? 40 : 20;
            int age = row == Persons - 1 ? OwnedNode.Oldest : random.Next(youngest, 96) + change;
            string outcome = $"{random.Next(1, 900) + change},{"ab"[random.Next(2)]},{random.Next(2) == 0}";
            yield return $"{age},{random.Next(1, 900) + change},{outcome},{random.Next(99)}";
        }

        if (table.HasGrown)
        {
            yield return "50,400,400,a,True,7";
        }
    }

    private static string ChangeOf(Trait term) =>
        term switch
        {
            Trait.Analysts => "analysts=none",
            Trait.Work => "work=studies,functions",
            Trait.Columns => "columns=age,days,arm,died",
            Trait.Ends => $"ends={FirstDay:O}",
            Trait.Risk => "risk=low",
            Trait.Arguments => "free-arguments=false",
            _ => $"{InventingServer.KeyOf(term)}={ProjectModel.Limits[term].Narrowed}",
        };

    private async Task StartAsync()
    {
        Directory.CreateDirectory(State);
        WriteTable();
        File.WriteAllLines(OwnedNode.TableIn(State, OwnedNode.OtherDataset), RowsOf(new TableState(Generation: 1_000, Touched: 0)));
        _node = await OwnedNode.StartAsync(State, _proposal, _policy, _clock);
        await ProposeAsync(_server.Announce(_proposal));
    }

    private Task ProposeAsync(ServedJob proposal)
    {
        _suspended = _job ?? _suspended;
        _job = null;
        _proposalJob = proposal;
        return _node.JoinAsync(proposal, _model.Table);
    }

    /// <returns>The promise that the step breaks, or null.</returns>
    private async Task<string?> TakeAsync(Step step)
    {
        if (step.IsJob)
        {
            return await SubmitAsync(_server.Feasible(step));
        }

        if (step.Act is Act.Continue or Act.Resume)
        {
            _job ??= step.Has(Trait.Old) ? _suspended : null;
            return _job is null ? null : await AskAsync(_job, joins: step.Act == Act.Resume, answers: true);
        }

        if (!IsPossible(step))
        {
            return null;
        }

        _model.Apply(step);
        await ApplyAsync(step);
        return step.Act switch
        {
            Act.Withdraw when PendingAsks.FirstOrDefault(IsAwaited) is { } left => $"a {left.Kind} waits although its job has ended",
            Act.End when IsLeftWaiting() => "a job keeps waiting for the owner of an ended project",
            Act.Amend when _model.TakesProposals && Projects is [] => "a new version of the project is not put to the owner",
            _ => null,
        };

        bool IsLeftWaiting() =>
            _job is { Step.IsInvented: false, Offer.Project: not "" }
            && _node.Holdup is { Kind: V1.HoldKind.Approval } wait
            && wait.IsLifted?.Invoke() != true;

        bool IsAwaited(Ask ask) => !_mayHaveLeftRequest || ask.Kind is AskKind.Project or AskKind.Job or AskKind.Plan or AskKind.Figures;
    }

    private async Task<string?> SubmitAsync(Step step)
    {
        bool isDemanded = _model.Demands(step) && !step.Has(Trait.Slow);
        Demanded += isDemanded ? 1 : 0;
        Invented += step.IsInvented ? 1 : 0;
        _mayHaveLeftRequest |= step.Has(Trait.Alone) || step.Has(Trait.Outside);
        _sections.Clear();
        _model.Announce(step);
        _job = _server.Announce(step);
        string? broken = await AskAsync(_job, joins: true, answers: !step.Has(Trait.Slow));
        if (!isDemanded || Outcomes.EndsWith('+'))
        {
            return broken;
        }

        var findings = PendingAsks.Where(ask => _sections.Contains(ask.Id)).Select(ask => ask.Summary?.Worst.Text);
        return $"a job within the terms is not answered ({string.Join(' ', findings.Prepend(_node.Refusal))})";
    }

    private async Task<string?> AskAsync(ServedJob job, bool joins, bool answers)
    {
        string[] before = [.. PendingAsks.Select(ask => ask.Id)];
        string? broken = await JoinAndAnswerAsync(job, joins, answers);
        string[] pending = [.. PendingAsks.Select(ask => ask.Id)];
        if (_model.IsEnded && PendingAsks.Any(ask => ask.Kind == AskKind.Project && !before.Contains(ask.Id)))
        {
            return "a job that is no proposal asks the owner about her ended project";
        }

        _sections.UnionWith(pending.Except(before));
        _sections.IntersectWith(pending);
        bool isOneRequest = _sections.Count < 2 || Requests.Any(shown => _sections.All(id => shown.Named(id) is not null));
        return isOneRequest ? broken : "a job has more than one pending request";
    }

    private async Task<string?> JoinAndAnswerAsync(ServedJob job, bool joins, bool answers)
    {
        _model.Ask(job.Step);
        if (joins)
        {
            await _node.JoinAsync(job, _model.Table);
        }

        if (!answers)
        {
            return null;
        }

        var read = _node.IsInJob ? await _node.AnswerAsync(job, _model.Table, _leader) : null;
        Outcomes += read is null ? '-' : '+';
        return read is { } table && _model.Answer(job.Step, table) is { } broken ? $"an answer leaves although {broken}" : null;
    }

    private bool IsPossible(Step step) =>
        step.Act switch
        {
            Act.Approve => Projects is not [] && Projects.All(project => project.Project.Decision.State != RequestState.Withdrawn),
            Act.Revoke or Act.End or Act.Narrow or Act.Widen => Projects is not [],

            // A node that was restored, or whose policy has refused the proposal, may not know that job.
            Act.Remind => _model.HasSeenEveryProposal,
            Act.Accept => _job is { Step.IsInvented: false },
            Act.Deny => RequestToDeny(step) is not null,
            Act.Restore => Directory.Exists(_folder["backup"]),
            _ => true,
        };

    private ShownRequest? RequestToDeny(Step denial)
    {
        if (_job is not { Step.IsInvented: false })
        {
            return null;
        }

        if (denial.Has(Trait.Figures))
        {
            var figures = PendingAsks.FirstOrDefault(ask => ask.Kind == AskKind.Figures);
            return figures is null ? null : ApproveCommand.Named(Requests, figures.Id)[0];
        }

        return Array.Find(Requests, shown => shown.IsPending && IsMeant(shown.Ask));

        bool IsMeant(Ask request) =>
            request.Kind switch
            {
                AskKind.Filter => denial.HasFilter,
                AskKind.Question => denial.Has(Trait.Table),
                _ => denial.Traits is [] && request.Terms == _job.Offer.Terms.Plan,
            };
    }

    private async Task ApplyAsync(Step step)
    {
        switch (step.Act)
        {
            case Act.Approve:
                Array.ForEach(Projects, project => SectionOf(project).Decide(RequestState.Approved));
                break;
            case Act.Revoke:
                Array.ForEach(Projects, project => SectionOf(project).Decide(RequestState.Pending));
                break;
            case Act.End:
                Array.ForEach(Projects, project => project.End());
                break;
            case Act.Narrow or Act.Widen:
                string[] changes = step.Act == Act.Widen ? ["risk=medium"] : Array.ConvertAll(step.Traits, ChangeOf);
                Array.ForEach(Projects, project => project.Narrow(changes));
                break;
            case Act.Withdraw:
                _job = null;
                _suspended = null;
                _node.CloseJobs();
                break;
            case Act.Amend:
                _server.Amend(step);
                await ProposeAsync(_server.Announce(_proposal));
                break;
            case Act.Return:
                _server.Return();
                await ProposeAsync(_server.Announce(_proposal));
                break;
            case Act.Propose or Act.Remind:
                await ProposeAsync(step.Act == Act.Remind ? _proposalJob : _server.Announce(_proposal));
                break;
            case Act.Accept:
                Array.ForEach(Array.FindAll(Requests, IsOfTheProject), shown => shown.Approve());
                break;
            case Act.Deny:
                RequestToDeny(step)!.Deny(note: "");
                break;
            case Act.Retract:
                var sections = Requests.SelectMany(shown => shown.Request.Sections);
                var findings = sections.Where(section => section is { Ask.IsFinding: true, State: RequestState.Approved });
                findings.ToList().ForEach(finding => finding.Decide(RequestState.Pending));
                _mayHaveLeftRequest = true;
                break;
            case Act.Touch or Act.Replace or Act.Undo or Act.Grow:
                WriteTable();
                break;
            case Act.Night:
                _clock.Advance(TimeSpan.FromDays(1));
                break;
            case Act.Backup:
                Replace(_folder["backup"], with: State);
                break;
            default:
                await RestartAsync(step.Act);
                break;
        }

        // The owner approves no other project, and no other job than the last.
        bool IsOfTheProject(ShownRequest shown) =>
            shown is { IsPending: true, Ask.Kind: not AskKind.Project }
            && (shown.Ask.Job is not { } job || job.Id == JobRequests.IdOf(_job!.Offer));
    }

    /// <summary>The project without the other sections of a job that waits for it.</summary>
    private static FiledSection SectionOf(StewardedProject project) => new(project.Project.Place, project.Project.Decision);

    private async Task RestartAsync(Act act)
    {
        await _node.DisposeAsync();
        _policy = act switch
        {
            Act.Forbid => _policy with { Projects = false },
            Act.Cap => _policy with { MaxProjectDays = ProjectModel.LastDay - 1 },
            _ => _policy,
        };
        if (act == Act.Restore)
        {
            Replace(State, with: _folder["backup"]);
            WriteTable();
        }

        _node = await OwnedNode.StartAsync(State, _proposal, _policy, _clock);
    }

    private static void Replace(string folder, string with)
    {
        Directory.CreateDirectory(folder).Delete(recursive: true);
        TemporaryFolder.Copy(with, folder);
    }

    /// <summary>Steps follow each other faster than a file system's clock ticks.</summary>
    private void WriteTable()
    {
        File.WriteAllLines(OwnedNode.TableIn(State), RowsOf(_model.Table));
        File.SetLastWriteTimeUtc(OwnedNode.TableIn(State), DateTime.UnixEpoch.AddDays(1 + _model.Writes));
    }
}
