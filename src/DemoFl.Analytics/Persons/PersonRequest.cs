using DemoFl.Analytics.Disclosure;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Asks an owner whether a detected column identifies persons. The node counts by it meanwhile, so no job waits and no analyst hears of
/// it. A dataset has one such request, whose version is the column.
/// </summary>
internal static class PersonRequest
{
    private static readonly OwnerRequest Blank = new(RequestKind.Person, "the column of persons\n", "The column that identifies a person");

    public static void Submit(Approvals approvals, Persons persons)
    {
        var finding = new RequestFinding(
            Risk.Unrated,
            $"Does '{RequestWords.Clipped(persons.Column, words: 4)}' identify a person? Its values repeat as those of persons do, so your "
                + "node counts by it until you decide.",
            "Approve if it does. Deny only if each row is a different person: minimum counts then go by rows."
        );
        var request = Blank with
        {
            Version = persons.Column,
            Author = "your node",
            Purpose = "Protect persons who have several rows",
            Summary = new(finding, $"{persons.Rows:N0} rows of {persons.Count:N0} persons", [persons.Column], "Nothing is sent to anyone."),
            Details = ["If another column identifies persons, run `demofl data check` with --person and that column."],
        };
        IfAccessible(() => approvals.Submit(request));
    }

    /// <summary>The owner's decision in the requests beside a disclosure log.</summary>
    public static PersonChoice ChoiceIn(string book) =>
        Find(book) switch
        {
            { State: RequestState.Approved } approved => new PersonChoice(approved.Version),
            { State: RequestState.Denied } => PersonChoice.EachRow,
            _ => PersonChoice.Undecided,
        };

    /// <summary>Removes the request, which a <see cref="PersonFile"/> has answered.</summary>
    public static void Withdraw(string book)
    {
        if (Find(book) is not null)
        {
            IfAccessible(() => Approvals.OfDataset(book).RemoveAll(request => request.Kind == RequestKind.Person));
        }
    }

    private static OwnerRequest? Find(string book)
    {
        OwnerRequest? found = null;
        IfAccessible(() => found = Approvals.OfDataset(book).Find(Blank));
        return found;
    }

    private static void IfAccessible(Action use)
    {
        try
        {
            use();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Without a decision the detected column counts, and the owner's warning names the other way to decide.
        }
    }
}
