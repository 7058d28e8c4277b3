namespace DemoFl.Functions;

/// <summary>
/// The versions of a site's interpreter and of the packages that a job uses, by their names. They are the site's own statement, so only a
/// few short and plain ones are kept. Immutable.
/// </summary>
internal sealed class SiteVersions
{
    public const int MaxPackages = 32;

    /// <summary>The most characters of a name or a version.</summary>
    public const int MaxLength = 40;

    public static readonly SiteVersions None = new([]);

    private const int MaxTextLength = MaxPackages * 2 * (MaxLength + 1);

    public SiteVersions(IEnumerable<KeyValuePair<string, string>> versions)
    {
        var plain = versions.Where(package => IsPlain(package.Key) && IsPlain(package.Value));
        var distinct = plain.DistinctBy(package => package.Key);
        Packages = new OrderedDictionary<string, string>(distinct.Take(MaxPackages));
    }

    /// <summary>The interpreter comes first.</summary>
    public IReadOnlyDictionary<string, string> Packages { get; }

    /// <summary>The inverse of <see cref="ToString"/>. It leaves out whatever is malformed or beyond the bounds.</summary>
    public static SiteVersions Parse(string text)
    {
        if (text.Length is 0 or > MaxTextLength)
        {
            return None;
        }

        var packages = text.Split(',').Select(package => package.Split(' '));
        var pairs = packages.Where(words => words.Length == 2);
        return new SiteVersions(pairs.Select(words => KeyValuePair.Create(words[0], words[1])));
    }

    /// <summary>Such as <c>Python 3.12.4,pandas 2.3.3</c>.</summary>
    public override string ToString() => string.Join(',', Packages.Select(package => $"{package.Key} {package.Value}"));

    /// <summary>The first character is a letter or a digit, so a spreadsheet takes none for a formula.</summary>
    private static bool IsPlain(string? word)
    {
        if (word is not { Length: > 0 and <= MaxLength } || !char.IsAsciiLetterOrDigit(word[0]))
        {
            return false;
        }

        return word.All(letter => char.IsAsciiLetterOrDigit(letter) || ".-_+!".Contains(letter));
    }
}
