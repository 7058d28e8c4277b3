namespace DemoFl.Tables;

/// <summary>Column names that suggest a person's identifier. Values alone cannot tell a patient from a ward or a diagnosis code.</summary>
internal static class PersonNames
{
    private static readonly string[] Ids = ["id", "identifier", "uuid", "guid", "key", "hash"];
    private static readonly string[] Numbers = ["nr", "no", "num", "nbr", "number", "nummer", "ref"];
    private static readonly string[] AnyEnding = [.. Ids, .. Numbers, "code", ""];

    /// <summary>Words that leave a name's meaning alone, as in anon_patient_id.</summary>
    private static readonly string[] Qualifiers = ["anon", "anonymous", "pseudo", "hashed", "deid", "unique", "master", "local", "study"];

    /// <summary>Columns that may hold people's names instead of numbers.</summary>
    private static readonly string[] OfNames = [.. Join(["patient", "participant", "person", "student"], ["", "name"]), "pseudonym"];

    /// <summary>Certain unless a likelier column is there.</summary>
    private static readonly string[] NearlyCertain = [.. Join(["subject", "customer", "student", "respondent"], Ids)];

    private static readonly string[] Certain =
    [
        .. Join(["patient", "patienten", "pat", "participant"], [.. Ids, .. Numbers]),
        .. Join(["person", "pt"], Ids),
        "usubjid",
        "subjid",
        "mrn",
        "medicalrecordnumber",
        .. Join(["nhs"], Numbers),
        "patientmrn",
        "idpatient",
        "ssn",
    ];

    /// <summary>The likeliest first: beside a patient's number, a user is the clerk, and beside a student's, a subject is taught.</summary>
    private static readonly string[] Ranked =
    [
        .. Certain,
        .. Join(["patient", "pat", "participant", "person", "student", "customer", "member", "client"], AnyEnding),
        .. Join(["pupil", "respondent", "individual", "child", "resident", "beneficiary", "cust"], Ids),
        .. Join(["subject", "subj"], [.. Ids, .. Numbers, ""]),
        .. OfNames,
        .. Join(["user"], AnyEnding),
        .. Join(["study", "hospital", "chart", "account"], Numbers),
        "accountid",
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
        let rank = Array.IndexOf(Ranked, KeyOf(column.Item))
        where rank >= 0
        orderby rank
        select column.Index;

    public static bool IsLikely(string column) => Ranked.Contains(KeyOf(column));

    /// <summary>Whether the name can mean nothing else, however few values the column has.</summary>
    public static bool IsCertain(string column) => Certain.Concat(NearlyCertain).Contains(KeyOf(column));

    public static bool MayHoldNames(string column) => OfNames.Contains(KeyOf(column));

    /// <summary>One word does not suffice without its qualifier: a study_id may be a study's.</summary>
    private static string KeyOf(string column)
    {
        string[] words = [.. NameWords.Of(column).Except(Qualifiers)];
        return words.Length > 1 ? string.Concat(words) : NameWords.Joined(column);
    }

    private static IEnumerable<string> Join(string[] nouns, string[] endings) =>
        nouns.SelectMany(noun => endings.Select(ending => noun + ending));
}
