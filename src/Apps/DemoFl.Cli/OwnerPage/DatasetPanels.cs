using DemoFl.Analytics;
using DemoFl.Analytics.BySite;
using DemoFl.Cli.Commands;
using DemoFl.Cli.Commands.Privacy;
using DemoFl.Hosting.Nodes;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Sites;

namespace DemoFl.Cli.OwnerPage;

/// <summary>The panels about one party's dataset, from its disclosure log and the files beside it. Writes nothing.</summary>
internal sealed class DatasetPanels(NodeHost host, string name, int party)
{
    private string Spec => host.Data.Specs[name];

    /// <summary>Null for a trainer's data and for synthetic data.</summary>
    private string? DataPath => Datasets.PlaceOf(Spec);

    private string Label
    {
        get
        {
            string data = name == DataSettings.Unnamed ? Path.GetFileName(DataPath) ?? "your data" : name;
            return host.Count > 1 ? $"{data} ({host.NameOf(party)})" : data;
        }
    }

    private string Log
    {
        get
        {
            if (DataPath is null)
            {
                return host.Owner.TrainerBookOf(host.NameOf(party), name);
            }

            var place = PlaceOf(host.Data.Partition.Parts, host.Data.Partition.PartOf(party));
            return place.Newest() ?? place.Beside;
        }
    }

    public static IEnumerable<DatasetPanels> Of(NodeHost host) =>
        from name in host.Data.Specs.Keys
        from party in Enumerable.Range(0, host.Count)
        select new DatasetPanels(host, name, party);

    public IEnumerable<Panel> Overview()
    {
        if (Datasets.IsTable(Spec) && party == 0)
        {
            yield return Panel.Read($"Data check of {Label}", "A check compares your table with the study's schema.", () => [Check()]);
        }

        yield return FromLog(
            $"Privacy budget of {Label}",
            "Each answer with differential privacy spends a part of the budget, which is never refilled. Exact answers do not count here.",
            () => [Budget()]
        );
        yield return FromLog(
            $"Your own figures on {Label}",
            "These figures compare your own rows with all sites together, such as in a model's validation.",
            () => OwnValidation.Read(Log).Select(Compared).Reverse()
        );

        static PanelEntry Compared(OwnValidation own) =>
            new(own.Text, OwnFigures.FateOf(own)) { Time = own.Time, Table = [.. OwnFigures.CellsOf(own)] };
    }

    /// <summary>Null unless the dataset is a table.</summary>
    public Panel? Questions() =>
        Datasets.IsTable(Spec)
            ? FromLog(
                $"Questions about {Label}",
                "Your node gave exact sums for these questions. Subtracting two that differ by a few rows can expose those rows.",
                Answers
            )
            : null;

    private Panel FromLog(string title, string about, Func<IEnumerable<PanelEntry>> read) =>
        Panel.Read(title, about, () =>
            host.KeepsBook ? read() : [new PanelEntry("This is not recorded, because the node runs with --no-book.")]
        );

    private DisclosureLogPlace PlaceOf(int parts, int part) => new(OwnerTableSource.BookOf(DataPath!, parts, part), host.Owner.State);

    private IEnumerable<PanelEntry> Answers()
    {
        var refusals = AskedQuestion.Read(Log).Where(asked => asked.Refusal is not "");
        var refused = refusals.Select(asked => (asked.Run, asked.Text)).ToHashSet();
        foreach (var question in QuestionLog.Read(Log).OrderByDescending(question => question.Number))
        {
            string author = question.Author is "" ? "an unnamed analyst" : question.Author;
            string end = refused.Contains((question.Run, question.Text)) ? " It was refused after its rows were counted." : "";
            yield return new PanelEntry(
                $"{question.Number}. {question.Text}",
                $"Asked by {author}. It used {question.Subsets[0].Rows:N0} of your rows.{end}"
            )
            {
                Time = question.Time,
                Warnings = [.. question.Flags.Select(flag => $"{Prose.Capitalised(QuestionLines.TextOf(flag, question.Number))}.")],
            };
        }
    }

    private PanelEntry Budget()
    {
        var budget = host.Owner.Budget;
        string[] predecessors = host.Data.Partition.Parts == 1 ? host.Owner.Logs.GetValueOrDefault(name)?.Predecessors() ?? [] : [];
        var contents = PrivacyBook.WithPredecessors(File.Exists(Log) ? Log : null, predecessors).Contents;
        double spent = contents is null ? 0 : PrivacyLoss.Of(contents.Spent).EpsilonAt(budget.Delta);
        string title = $"Epsilon {NumberText.Trimmed(spent)} of {NumberText.Trimmed(budget.Epsilon)} is spent.";
        return new PanelEntry(title) { Share = Math.Min(1, spent / budget.Epsilon) };
    }

    private PanelEntry Check()
    {
        if (StoredCheck.Read(PlaceOf(parts: 1, part: 0)) is not { } check)
        {
            return new PanelEntry(
                "No check has been recorded.",
                $"The node's operator can run: demofl data check {DataPath} --schema SCHEMA"
            );
        }

        string verdict = check switch
        {
            { Findings: not [] } => $"does not fit {check.Schema}",
            { Proposals: not [] } => $"fits {check.Schema} with the proposed mapping",
            _ => $"fits {check.Schema}",
        };
        string[] outdated =
            check.Version == StoredCheck.VersionOf(DataPath!) ? [] : ["The table has changed since. Have it checked again."];
        return new PanelEntry($"The table of {check.Rows:N0} rows {verdict}.", [.. check.Proposals, .. check.Notes])
        {
            Time = check.Time,
            Warnings = [.. outdated, .. check.Findings],
        };
    }
}
