using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace DemoFl.Storage;

/// <summary>
/// A job's code as one uncompressed text: a heading, and for each file in ordinal order a line "LENGTH NAME", its bytes and a newline.
/// The format has no links or modes, and a set of files has only one encoding. Immutable.
/// </summary>
internal sealed partial class CodeArchive
{
    /// <summary>The archive travels in one message with its job's announcement.</summary>
    public const int MaxBytes = 1 << 20;
    public const int MaxFiles = 500;
    public const int MaxLines = 50_000;
    public const string Script = "train.py";
    public const string Trainer = "trainer.py";
    public const string PythonFunctions = "sites.py";
    public const string RFunctions = "sites.R";
    public const string CacheFolder = "__pycache__";

    private const string RequirementsFile = "requirements.txt";
    private const string PackagesFile = "packages.txt";
    private const int MaxNameLength = 200;
    private const int MaxRequirements = 200;

    private static readonly string[] Unreadable = [".pyc", ".pyo", ".pyd", ".so", ".pkl", ".pickle", ".joblib", ".pt", ".pth"];

    private readonly SortedDictionary<string, string> _files = new(StringComparer.Ordinal);

    /// <exception cref="InvalidDataException">The bytes are no archive, or it breaks a rule.</exception>
    public CodeArchive(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxBytes || bytes.Count((byte)'\n') > MaxLines)
        {
            throw TooLarge();
        }

        var rest = bytes.StartsWith(Heading) ? bytes[Heading.Length..] : throw Malformed();
        while (!rest.IsEmpty)
        {
            rest = ReadFile(rest);
        }

        Entry = FindEntry();
        Requirements =
            Entry == RFunctions
                ? RequirementsIn(PackagesFile, RPackage(), "'survival' or 'lme4>=1.1'")
                : RequirementsIn(RequirementsFile, Requirement(), "'numpy' or 'torch>=2.1,<3'");
        Bytes = bytes.ToArray();
        Hash = Convert.ToHexStringLower(SHA256.HashData(bytes));
    }

    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>The SHA-256 of <see cref="Bytes"/>, in hex.</summary>
    public string Hash { get; }

    /// <summary>The texts by their relative names, in order.</summary>
    public IReadOnlyDictionary<string, string> Files => _files;

    /// <summary><see cref="Script"/> if there is one, or else <see cref="Trainer"/>, or else the file of the site functions.</summary>
    public string Entry { get; }

    /// <summary>Whether it is site functions. No code is both that and training code, because their approvals cover other things.</summary>
    public bool HasFunctions => Entry is PythonFunctions or RFunctions;

    /// <summary>The declared packages, such as <c>torch>=2.1</c>.</summary>
    public IReadOnlyList<string> Requirements { get; }

    /// <summary>Names the entries of the packed folder that are not in the archive; null if there are none, or no folder.</summary>
    public string? LeftOut { get; private init; }

    private static ReadOnlySpan<byte> Heading => "demofl code 1\n"u8;

    /// <summary>Packs a folder and reports the entries that it leaves out, or reads an archive's file.</summary>
    /// <exception cref="InvalidDataException">There is neither, or it breaks a rule.</exception>
    public static CodeArchive Load(string path)
    {
        if (File.Exists(path))
        {
            return new CodeArchive(ContentOf(Links.TargetOf(path), MaxBytes));
        }

        if (!Directory.Exists(path))
        {
            throw new InvalidDataException($"There is no folder {path}. Set code to the folder of the training code.");
        }

        using var packed = new MemoryStream();
        packed.Write(Heading);
        var leftOut = new CodeOmissions();
        foreach (string name in CodeFolder.NamesIn(path, leftOut).Take(MaxFiles + 1).Order(StringComparer.Ordinal))
        {
            RequireName(name);
            byte[] content = ContentOf(Path.Combine(path, name), MaxBytes - packed.Length);
            packed.Write([.. Encoding.UTF8.GetBytes($"{content.Length} {name}\n"), .. content, (byte)'\n']);
        }

        // This comes first, because the main file itself may be left out.
        leftOut.Report(path);
        var code = new CodeArchive(packed.ToArray()) { LeftOut = leftOut.Summary };
        leftOut.WarnOfImports(path, code.Files);
        return code;
    }

    /// <summary>Writes the files into a new folder.</summary>
    public void Unpack(string folder)
    {
        foreach (var (name, text) in _files)
        {
            string path = Path.Combine(folder, name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            using var file = new FileStream(path, FileMode.CreateNew);
            file.Write(Encoding.UTF8.GetBytes(text));
        }
    }

    public static InvalidDataException Refusal(string name, string flaw) =>
        new($"The code's file '{name}' {flaw}. Change it, move it out of the folder, or list it in .gitignore.");

    /// <summary>A pipe or a device has the length 0, and is not opened.</summary>
    private static byte[] ContentOf(string path, long room)
    {
        long length = new FileInfo(path).Length;
        if (length > room)
        {
            throw TooLarge();
        }

        return length == 0 ? [] : File.ReadAllBytes(path);
    }

    private string FindEntry()
    {
        string[] entries = Array.FindAll([Script, Trainer, PythonFunctions, RFunctions], _files.ContainsKey);
        return entries switch
        {
            [] => throw new InvalidDataException(
                $"The code has neither {Script} nor {Trainer}, and no site functions in {PythonFunctions} or {RFunctions}. "
                    + "Give its main file one of these names."
            ),
            [PythonFunctions, RFunctions] => throw new InvalidDataException(
                $"The code has both {PythonFunctions} and {RFunctions}, and a job runs one language. Put each into a folder of its own."
            ),
            _ => entries[0],
        };
    }

    private ReadOnlySpan<byte> ReadFile(ReadOnlySpan<byte> bytes)
    {
        int start = bytes.IndexOf((byte)'\n') + 1;
        var header = Header().Match(Encoding.UTF8.GetString(bytes[..start]));
        int end = header.Success ? start + int.Parse(header.Groups[1].Value, CultureInfo.InvariantCulture) : throw Malformed();
        string name = header.Groups[2].Value;
        RequireName(name);
        if (end >= bytes.Length || bytes[end] != '\n' || string.CompareOrdinal(_files.Keys.LastOrDefault(), name) >= 0)
        {
            throw Malformed();
        }

        if (_files.Count == MaxFiles)
        {
            throw TooLarge();
        }

        if (_files.Keys.Any(other => IsWithin(name, other) || IsWithin(other, name)))
        {
            throw Refusal(name, "clashes with another name");
        }

        _files[name] = TextOf(name, bytes[start..end]);
        return bytes[(end + 1)..];

        static bool IsWithin(string inner, string outer) => $"{inner}/".StartsWith($"{outer}/", StringComparison.OrdinalIgnoreCase);
    }

    private static void RequireName(string name)
    {
        if (name.Length > MaxNameLength || name.Any(letter => letter is < ' ' or > '~' or '\\' or ':'))
        {
            string shown = string.Concat(name.Take(MaxNameLength).Select(letter => letter is < ' ' or > '~' ? '?' : letter));
            throw Refusal(shown, $"needs a name of at most {MaxNameLength} ASCII characters, without a backslash or a colon");
        }

        if (name.Split('/').Any(part => part is "" or ['.' or ' ', ..] or CacheFolder))
        {
            throw Refusal(name, "is hidden, or outside the folder");
        }

        if (Unreadable.Contains(Path.GetExtension(name), StringComparer.OrdinalIgnoreCase))
        {
            throw Refusal(name, "is compiled or pickled, so nobody can review it");
        }
    }

    private static string TextOf(string name, ReadOnlySpan<byte> content)
    {
        if (!Utf8.IsValid(content) || content.Contains((byte)0))
        {
            throw Refusal(name, "is not text in UTF-8");
        }

        // In both cases, Python would run text that a reviewer takes for a comment.
        if (content.Count((byte)'\r') != content.Count("\r\n"u8))
        {
            throw Refusal(name, "has a carriage return inside a line");
        }

        string text = Encoding.UTF8.GetString(content);
        var firstLines = text.Split('\n', 3).Take(2);
        var declared = firstLines.Select(line => DeclaredEncoding().Match(line).Groups[1].Value.ToUpperInvariant());
        if (declared.Any(encoding => encoding is not ("" or "UTF-8" or "UTF8" or "ASCII")))
        {
            throw Refusal(name, "declares another encoding than UTF-8");
        }

        return text;
    }

    private string[] RequirementsIn(string file, Regex form, string examples)
    {
        string text = _files.GetValueOrDefault(file, "").TrimStart('\uFEFF');
        var withoutComments = text.Split('\n').Select(line => line.Split('#')[0].Trim());
        string[] wanted = [.. withoutComments.Where(line => line is not "")];
        if (wanted.Length > MaxRequirements || wanted.Any(line => line.Length > MaxNameLength || !form.IsMatch(line)))
        {
            throw Refusal(file, $"may only have up to {MaxRequirements} lines such as {examples}");
        }

        return wanted;
    }

    private static InvalidDataException TooLarge() =>
        new($"The code has more than 1 MiB, {MaxFiles} files or {MaxLines} lines. List data and results in its .gitignore.");

    private static InvalidDataException Malformed() =>
        new("The code is neither a folder nor an intact archive of one. Set code to the folder of the training code.");

    [GeneratedRegex(@"\A(0|[1-9][0-9]{0,6}) (.+)\n\z")]
    private static partial Regex Header();

    /// <summary>As in PEP 263.</summary>
    [GeneratedRegex(@"\A\uFEFF?[ \t\f]*#.*?coding[:=][ \t]*([-_.a-zA-Z0-9]+)")]
    private static partial Regex DeclaredEncoding();

    [GeneratedRegex(@"\A[A-Za-z0-9][-_.A-Za-z0-9]*( *([<>=!~]=|[<>]) *[0-9]+(\.[0-9]+)*( *,|\z))*\z")]
    private static partial Regex Requirement();

    [GeneratedRegex(@"\A[A-Za-z][.A-Za-z0-9]*( *>= *[0-9]+([-.][0-9]+)*)?\z")]
    private static partial Regex RPackage();
}
