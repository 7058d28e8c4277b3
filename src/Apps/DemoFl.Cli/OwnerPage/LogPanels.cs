using System.Collections.Concurrent;
using System.Globalization;
using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.Storage;

namespace DemoFl.Cli.OwnerPage;

/// <summary>The panels that summarise the node log. A file is read again only if it has grown. Thread-safe.</summary>
internal sealed class LogPanels(NodeHost host)
{
    private readonly ConcurrentDictionary<string, FileSummary> _files = new();
    private readonly bool _isLogged = host.Owner.OpenRecords() is not [];

    /// <summary>Every party's log has all decisions of the process.</summary>
    public Panel Decisions() =>
        Read("History", "The node log keeps each decision, also after its job has ended.", () =>
            FilesOf(party: 0).SelectMany(file => file.Decisions)
        );

    public Panel Transmissions() =>
        Read("Answers sent, by job", "The node log has the size and the form of each answer, but not its content.", AnswersByJob);

    /// <summary>A run's answers may be in later files than the line that describes its job.</summary>
    private IEnumerable<PanelEntry> AnswersByJob()
    {
        FileSummary[] files = [.. Enumerable.Range(0, host.Count).SelectMany(FilesOf)];
        var jobs = files.SelectMany(file => file.Jobs).ToLookup(job => job.Run);
        var runs = files.SelectMany(file => file.Answers).GroupBy(sent => sent.Run);
        return runs.Select(run => jobs[run.Key].LastOrDefault(new JoinedJob(run.Key)).EntryOf(run));
    }

    private Panel Read(string title, string about, Func<IEnumerable<PanelEntry>> read)
    {
        if (!_isLogged)
        {
            return new Panel(title, about, [new PanelEntry("This is not recorded, because the node runs with --no-log.")]);
        }

        return Panel.Read(title, about, () =>
        {
            var entries = read().Concat(Damage());
            return entries.OrderByDescending(entry => entry.Time ?? DateTimeOffset.MaxValue);
        });
    }

    private IEnumerable<PanelEntry> Damage() =>
        _files
            .Where(file => file.Value.IsDamaged)
            .Select(file => new PanelEntry("This list may be incomplete.")
            {
                Warnings = [$"{file.Key} has damaged lines. The node's operator can find them with `demofl node log --verify`."],
            });

    private IEnumerable<FileSummary> FilesOf(int party)
    {
        foreach (string path in RecordFiles.In(OwnerFolder.PathOf(host.Owner.State, host.NameOf(party))))
        {
            long length = new FileInfo(path).Length;
            if (_files.GetValueOrDefault(path)?.Length != length)
            {
                _files[path] = Summarise(path, length);
            }

            yield return _files[path];
        }
    }

    private static FileSummary Summarise(string path, long length)
    {
        List<PanelEntry> decisions = [];
        List<JoinedJob> jobs = [];
        List<SentAnswers> answers = [];
        bool isDamaged = false;
        foreach (var bytes in LineFile.Read(path).Lines)
        {
            var line = RecordLine.Parse(bytes.Span);
            if (line is null)
            {
                isDamaged = true;
            }
            else if (line.Event == LogKind.Decision)
            {
                decisions.Add(EntryOf(line));
            }
            else if (line.Event is LogKind.Vector or LogKind.Calibration)
            {
                answers.Add(SentAnswers.Of(line));
            }
            else if (line.Event == LogKind.Joined)
            {
                jobs.Add(JoinedJob.Of(line));
            }
        }

        return new FileSummary(length, decisions, [.. jobs.Distinct()], [.. SentAnswers.Total(answers)], isDamaged);
    }

    private static PanelEntry EntryOf(RecordLine decision)
    {
        string title = $"{Prose.Capitalised(decision.Text(LogField.Outcome))} by {decision.Text(LogField.By)}";
        string[] note = decision.Text(LogField.Told) is not "" and var told ? [$"Note: {told}"] : [];
        return new PanelEntry(title, [decision.Text(LogField.Name), .. note])
        {
            Time = DateTimeOffset.Parse(decision.Text(LogField.Decided), CultureInfo.InvariantCulture),
        };
    }

    private sealed record FileSummary(long Length, List<PanelEntry> Decisions, JoinedJob[] Jobs, SentAnswers[] Answers, bool IsDamaged);
}
