namespace DemoFl.Tables;

/// <summary>Column names that suggest a person's identifier. Values alone cannot tell a patient from a ward or a diagnosis code.</summary>
internal static class PersonNames
{
    private static readonly string[] Ids = ["id", "identifier", "uuid", "guid", "key"];
    private static readonly string[] Numbers = ["nr", "no", "num", "nbr", "number"];
    private static readonly string[] AnyEnding = [.. Ids, .. Numbers, "code", ""];

    private static readonly string[] Certain =
    [
        .. Join(["patient", "pat", "participant"], [.. Ids, .. Numbers]),
        .. Join(["person", "pt"], Ids),
        "usubjid",
        "subjid",
        "mrn",
        "medicalrecordnumber",
        "nhsnumber",
        "ssn",
    ];

    /// <summary>The likeliest first: beside a patient's number, a user is the clerk, and beside a student's, a subject is taught.</summary>
    private static readonly string[] Ranked =
    [
        .. Certain,
        .. Join(["patient", "pat", "participant", "person", "student", "customer", "member", "client"], AnyEnding),
        .. Join(["pupil", "respondent", "individual", "child", "resident", "beneficiary", "cust"], Ids),
        .. Join(["subject"], [.. Ids, .. Numbers, ""]),
        .. Join(["user"], AnyEnding),
        "pid",
        "id",
        "uuid",
        "recordid",
        "subjectcode",
        .. Join(["employee", "donor"], Ids),
        .. Join(["case"], AnyEnding),
    ];

    /// <summary>The indices of the columns with such a name, the likeliest first.</summary>
    public static IEnumerable<int> Among(IReadOnlyList<string> columns) =>
        from column in columns.Index()
        let rank = Array.IndexOf(Ranked, NameWords.Joined(column.Item))
        where rank >= 0
        orderby rank
        select column.Index;

    public static bool IsLikely(string column) => Ranked.Contains(NameWords.Joined(column));

    /// <summary>Whether the name can mean nothing else, however few values the column has.</summary>
    public static bool IsCertain(string column) => Certain.Contains(NameWords.Joined(column));

    private static IEnumerable<string> Join(string[] nouns, string[] endings) =>
        nouns.SelectMany(noun => endings.Select(ending => noun + ending));
}
