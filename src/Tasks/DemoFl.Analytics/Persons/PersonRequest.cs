using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>
/// Asks an owner whether a detected column identifies persons. The node counts by it meanwhile, so no job waits and no analyst hears of
/// it. A denial rules out only that column.
/// </summary>
internal static class PersonRequest
{
    public static void Submit(Gate gate, ConsentPlace place, Persons persons)
    {
        var finding = new RequestFinding(
            Risk.Unrated,
            $"Does '{RequestWords.Clipped(persons.Column, words: 4)}' identify a person? Its values repeat as those of persons do, so your "
                + "node counts by it until you decide.",
            "Approve if it does. Deny only if it does not: minimum counts then go by rows, or by another such column."
        );
        var request = new Ask(AskKind.Person, persons.Column, "The column that identifies a person")
        {
            Author = "your node",
            Purpose = "Protect persons who have several rows",
            Summary = new(finding, $"{persons.Rows:N0} rows of {persons.Count:N0} persons", [persons.Column], "Nothing is sent to anyone."),
            Details = ["If another column identifies persons, run `demofl data check` with --person and that column."],
        };
        IfAccessible(() => gate.Mention(new Section(place, request)));
    }

    /// <summary>The owner's decisions in the requests beside these disclosure logs.</summary>
    public static PersonChoice ChoiceIn(IEnumerable<string> books)
    {
        List<Decision> requests = [];
        foreach (string book in books)
        {
            IfAccessible(() => requests.AddRange(Gate.ReadableDecisions(ConsentPlace.Beside(book), AskKind.Person)));
        }

        var columns = requests.ToLookup(request => request.State, request => request.Ask.Terms);
        return columns[RequestState.Approved].LastOrDefault() is { } confirmed
            ? new PersonChoice(confirmed)
            : PersonChoice.Undecided with
            {
                Denied = [.. columns[RequestState.Denied]],
            };
    }

    /// <summary>Removes the requests, which a <see cref="PersonFile"/> has answered.</summary>
    public static void Withdraw(string book) =>
        IfAccessible(() => Gate.Forget(ConsentPlace.Beside(book), request => request.Ask.Kind == AskKind.Person));

    private static void IfAccessible(Action use)
    {
        try
        {
            use();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // Without a decision the detected column counts, and the owner's warning names the other way to decide.
        }
    }
}
