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

    private static readonly string[] OfSerials =
    [
        .. Join(["patient", "pat", "participant", "person", "student", "customer", "member"], AnyEnding),
        .. Join(["subject", "subj"], Numbers),
        "pseudonym",
        "pid",
    ];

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
        "empi",
        "lopnr",
        "personnummer",
        "id",
        "uuid",
        "recordid",
        "subjectcode",
        .. Join(["employee", "donor"], Ids),
        .. Join(["case"], AnyEnding),
    ];

    private static readonly string[] OfRows = ["id", "uuid", "recordid", .. Join(["case", "account"], AnyEnding)];

    private static readonly string[] Lifelong =
        "sex gender male female sexe sexo sesso geschlecht dob birthdate dateofbirth birthyear yearofbirth".Split(' ');

    private static readonly char[] Digits = [.. "0123456789"];

    private static readonly string[] Things = (
        "area branch center centre city clinic county department district facility hospital location postal postcode region room school "
        + "site station store unit ward zip article batch device item lot machine model part product sensor sku stock "
        + "lsoa plz postalcode practice tract zipcode "
        + "atc category class concept cpt diag diagnosis drg drug dx gene icd loinc procedure type "
        + "cluster family group household pair set stratum campaign course flight invoice order ticket transaction "
        + "doctor nurse physician provider supplier surgeon teacher vendor date day month period quarter time week year"
    ).Split(' ');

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

    /// <summary>Whether the name means persons once the values are serial numbers, and not kinds such as 0 and 1.</summary>
    public static bool IsCertainForSerials(string column) => OfSerials.Contains(KeyOf(column));

    /// <summary>Whether a unique column of this name may number visits, so that another column can still identify persons.</summary>
    public static bool MayNumberRows(string column) => OfRows.Contains(KeyOf(column));

    /// <summary>Whether the name is that of an attribute which all rows of a person share.</summary>
    public static bool IsLifelong(string column) => Lifelong.Contains(KeyOf(column));

    /// <summary>Whether the name is that of different persons who were chosen to be alike.</summary>
    public static bool IsOfMatchedSets(string column) =>
        NameWords.Of(column).Any(word => word is "pair" or "set" or "stratum" or "match" or "matched" or "subclass" or "twin");

    public static bool IsAge(string column) => NameWords.Of(column) is ["age" or "alter" or "edad", ..];

    public static bool MayHoldNames(string column) => OfNames.Contains(KeyOf(column));

    /// <summary>Whether the name ends as that of an identifier does. A number, as in visit_no, is as often a count.</summary>
    public static bool EndsLikeIdentifier(string column) => NameWords.Of(column) is [.., var last] && Ids.Contains(last);

    /// <summary>Whether the name says that the column is about something else than a person.</summary>
    public static bool IsOfThings(string column) => NameWords.Of(column).Any(word => Things.Contains(word.TrimEnd(Digits)));

    /// <summary>One word does not suffice without its qualifier: a study_id may be a study's.</summary>
    private static string KeyOf(string column)
    {
        string[] words = [.. NameWords.Of(column).Except(Qualifiers)];
        return words.Length > 1 ? string.Concat(words) : NameWords.Joined(column);
    }

    private static IEnumerable<string> Join(string[] nouns, string[] endings) =>
        nouns.SelectMany(noun => endings.Select(ending => noun + ending));
}
