namespace DemoFl.Tables;

/// <summary>Month names in English, German, French, Spanish, Italian, Portuguese and Dutch.</summary>
internal static class MonthNames
{
    private const int ShortestAbbreviation = 3;

    private static readonly string[][] Names =
    [
        ["january", "jänner", "janvier", "enero", "gennaio", "janeiro", "januari"],
        ["february", "février", "febrero", "febbraio", "fevereiro", "februari"],
        ["march", "märz", "mrz", "mars", "marzo", "março", "maart", "mrt"],
        ["aprile", "avril", "abril"],
        ["mayo", "maio", "maggio", "mei"],
        ["june", "junio", "juin", "giugno", "junho"],
        ["july", "julio", "juillet", "luglio", "julho"],
        ["augustus", "août", "agosto"],
        ["september", "septembre", "septiembre", "settembre", "setembro"],
        ["october", "oktober", "octobre", "octubre", "ottobre", "outubro"],
        ["november", "novembre", "noviembre", "novembro"],
        ["december", "dezember", "décembre", "diciembre", "dicembre", "dezembro"],
    ];

    /// <summary>The month, 1 to 12, of a name or its unique prefix (such as April or May); 0 if there is none.</summary>
    public static int Find(string name)
    {
        bool Matches(string[] names) => Array.Exists(names, n => n.StartsWith(name, StringComparison.OrdinalIgnoreCase));
        int month = Array.FindIndex(Names, Matches);
        return name.Length >= ShortestAbbreviation && month == Array.FindLastIndex(Names, Matches) ? month + 1 : 0;
    }
}
