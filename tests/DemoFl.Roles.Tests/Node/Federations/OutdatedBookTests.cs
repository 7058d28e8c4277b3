using DemoFl.Node.Owner;
using DemoFl.Privacy;

namespace DemoFl.Node.Tests.Federations;

/// <summary>No answer leaves that the disclosure log lacks, whether a task has skipped it or the disk was rolled back.</summary>
[Slow]
public sealed class OutdatedBookTests : FolderTests
{
    private const int Nodes = 4;

    private readonly OtherBooks[] _known = [.. Enumerable.Range(0, Nodes).Select(_ => new OtherBooks())];

    private string Book => Folder["patients.csv.book"];

    [Theory]
    [InlineData(Layout.Masked)]
    [InlineData(Layout.Rotating)]
    internal async Task Run_AfterTheBookWentBack_HasNoAnswerOfItsTable(Layout layout)
    {
        OwnerBook.Open(Book).EnterNoised(1, isApproved: false);
        byte[] earlier = await File.ReadAllBytesAsync(Book);
        Assert.Equal(Nodes, await AskAsync(layout, question: 2));
        Assert.Equal(Nodes, await AskAsync(layout, question: 3));

        await File.WriteAllBytesAsync(Book, earlier);
        Assert.Equal(Nodes - 1, await AskAsync(layout, question: 4));
        Assert.Contains(
            "stale copy",
            Assert.Throws<BookRefusalException>(() => OwnerBook.Open(Book).EnterNoised(5, isApproved: false)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Run_TaskThatSkipsTheLogAtALevel_IsStoppedByTheGate()
    {
        const string Subject = "statistics-strict";
        await using var federation = await Federation.StartAsync(
            Job.Of(Subject, new Count(Subject), new SubjectState(new byte[1]), longestAnswer: 1, Rules.Of(Nodes, rounds: 1))
        );
        federation.JoinAll(Nodes, (options, i) =>
        {
            var party = new Party(i == 0 ? null : OwnerBook.Open(Folder[$"{i}.book"]), question: 1);
            return options with { Subjects = new Dictionary<string, IPartySubject> { [Subject] = party } };
        });
        await federation.CompleteAsync();

        Assert.Equal(Nodes - 1, Assert.Single(federation.Reports.All).Intersection);
        var refused = Assert.Single(federation.Events.All.OfType<CoordinatorEvent.Refused>());
        Assert.Contains("did not enter the answer in the disclosure log", refused.Reason, StringComparison.Ordinal);
    }

    /// <summary>A run of one round; returns how many parties were in the sum.</summary>
    private async Task<int> AskAsync(Layout layout, ulong question)
    {
        await using var federation = await Federation.StartAsync(
            Job.Of("count", new Count("count"), new SubjectState(new byte[1]), longestAnswer: 1, Rules.Of(Nodes, rounds: 1, layout))
        );
        federation.JoinAll(Nodes, (o, i) => o with { Books = _known[i], Subjects = new Dictionary<string, IPartySubject>
                {
                    ["count"] = new Party(i == 0 ? OwnerBook.Open(Book) : null, question),
                } });
        await federation.CompleteAsync();
        return Assert.Single(federation.Reports.All).Intersection;
    }

    private sealed class Count(string name) : IRoundSubject
    {
        public string Name => name;

        public NextStep Next(SubjectState state) =>
            state.Content.Length == 1
                ? new NextStep.Ask(new SubjectQuestion(new SubjectTerms(Name, state.Hash, 1)))
                : new NextStep.End(true, "counted");

        public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum) =>
            new(new SubjectState(new byte[2]), new RoundTotals(0, 0, 0, 0, 0));

        public SubjectReport Show(SubjectState state) => new();
    }

    private sealed class Party(OwnerBook? book, ulong question) : IPartySubject
    {
        public string? Objection(RoundOrder order) => null;

        public Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
        {
            book?.EnterNoised(question, isApproved: false);
            return Task.FromResult<PartyAnswer>(new ExactAnswer([1]) { Book = book });
        }

        public void Committed(RoundOrder order, int parties, RoundTotals totals) { }
    }
}
