using DemoFl.Measurements.Figures.Charts;

namespace DemoFl.Measurements.Figures.Messages;

/// <summary>SOFL, figures 5 and 6: messages against rounds and against clients, beside the papers' n + n * N_l + 3 * N_l.</summary>
internal sealed class MessageExperiment(Workshop workshop)
    : Experiment<MessageCount[]>(
        workshop,
        "messages",
        "logical messages against rounds and clients, masked and rotating, beside the papers' formula (SOFL figs. 5, 6)"
    )
{
    private const int Leaders = 3;
    private const int NodesOverRounds = 20;
    private const ulong Seed = 1;
    private static readonly int[] Nodes = [10, 20, 30, 40, 50, 60, 70, 80, 90, 100];
    private static readonly int[] Rounds = [1, 5, 10, 15, 20, 25, 30, 35, 40, 45, 50];

    private static readonly MessageKind[] Counted =
    [
        MessageKind.Model,
        MessageKind.Vector,
        MessageKind.Share,
        MessageKind.Holdings,
        MessageKind.Intersection,
        MessageKind.Sum,
    ];

    private static readonly MessageKind[] Beside =
    [
        MessageKind.Acknowledgement,
        MessageKind.Digest,
        MessageKind.Question,
        MessageKind.Commit,
        MessageKind.Affirmation,
        MessageKind.Heartbeat,
    ];

    private static readonly Layout[] Layouts = [Layout.Masked, Layout.Rotating];

    public override Task RunAsync(CancellationToken cancellation)
    {
        var plan = Layouts.SelectMany(l =>
            Nodes.Select(n => (Layout: l, Nodes: n, Rounds: 1)).Concat(Rounds.Where(r => r > 1).Select(r => (l, NodesOverRounds, r)))
        );
        var counts = new List<MessageCount>();
        foreach (var (layout, nodes, rounds) in plan)
        {
            cancellation.ThrowIfCancellationRequested();
            counts.Add(MessageCount.Run(layout, nodes, Leaders, rounds, Seed));
        }

        Keep([.. counts]);
        Tell($"{counts.Count} runs counted");
        return Task.CompletedTask;
    }

    protected override IEnumerable<(string Name, string Svg)> Draw(MessageCount[] measured) =>
        [
            (
                "messages-clients",
                Chart.OfLines(
                    "Messages in a round, against clients",
                    $"logical messages; {Leaders} leaders, every client is a party of the round; counted in runs of the real protocol",
                    Chart.Scale("clients, n", 0),
                    Chart.Scale("messages a round", 0),
                    Lines(measured.Where(c => c.Rounds == 1), c => c.Nodes)
                )
            ),
            (
                "messages-rounds",
                Chart.OfLines(
                    "Messages of a run, against rounds",
                    $"logical messages without set-up; {NodesOverRounds} clients, {Leaders} leaders; counted in runs of the real protocol",
                    Chart.Scale("rounds", 0),
                    Chart.Scale("messages in all", 0),
                    Lines(measured.Where(c => c.Nodes == NodesOverRounds), c => c.Rounds)
                )
            ),
        ];

    protected override string Numbers(MessageCount[] measured)
    {
        var table = new MarkdownTable(
            "layout",
            "n",
            "N_l",
            "model",
            "vector",
            "shares",
            "B_j",
            "B",
            "A_j or key",
            "**these**",
            "formula",
            "acks",
            "digests",
            "questions",
            "commits",
            "affirmations",
            "heartbeats",
            "set-up, once"
        );
        foreach (var count in measured.Where(c => c.Rounds == 1 && c.Nodes is 10 or 100))
        {
            table.Add([
                $"`{count.Layout.ToString().ToLowerInvariant()}`",
                $"{count.Nodes}",
                $"{count.Leaders}",
                .. Counted.Select(k => $"{count.Of(k):N0}"),
                $"**{count.Core:N0}**",
                $"{count.Formula:N0}",
                .. Beside.Select(k => $"{count.Of(k):N0}"),
                $"{count.SetUp:N0}",
            ]);
        }

        return table.ToString();
    }

    private static Line[] Lines(IEnumerable<MessageCount> counts, Func<MessageCount, int> at)
    {
        return
        [
            Of("masked", 0, Stroke.Solid, Layout.Masked, c => c.Core),
            Of("rotating", 1, Stroke.Solid, Layout.Rotating, c => c.Core),
            Of("masked, all", 0, Stroke.Dashed, Layout.Masked, c => c.InRounds),
            Of("rotating, all", 1, Stroke.Dashed, Layout.Rotating, c => c.InRounds),
            Of("papers’ formula", Palette.Grey, Stroke.Dotted, Layout.Masked, c => c.Formula),
        ];

        Line Of(string name, int colour, Stroke stroke, Layout layout, Func<MessageCount, long> value) =>
            new(name, colour, stroke, [.. counts.Where(c => c.Layout == layout).OrderBy(at).Select(c => new Point(at(c), value(c)))]);
    }
}
