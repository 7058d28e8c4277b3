using System.Globalization;
using DemoFl.Jobs;
using DemoFl.Tables;

namespace DemoFl.JobCode;

/// <summary>
/// Reads an owner's description of a <see cref="DataService"/>. No message quotes a value, which may be a misplaced secret.
/// </summary>
internal sealed class ServiceFile
{
    private const int MaxPasswordBytes = 16 * 1024;

    private const UnixFileMode OthersAccess =
        UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    private static readonly string[] Keys =
    [
        "host",
        "port",
        "database",
        "user",
        "password-file",
        "password-variable",
        "ca-file",
        "tls-name",
        "ask-each-job",
    ];

    private readonly string _path;
    private readonly Dictionary<string, SettingEntry> _entries;

    private ServiceFile(string path)
    {
        if (!File.Exists(path))
        {
            throw new SettingsException($"There is no file {path}. After service:, name a YAML file with the service's host and port.");
        }

        List<SettingError> errors = [];
        _path = path;
        _entries = new SettingsFile("service file", "node", Keys).Read(path, errors).ToDictionary(entry => entry.Key);
        if (errors.Count > 0)
        {
            throw new SettingsException(errors);
        }
    }

    /// <param name="path">The file's full path. The paths in it are relative to its folder.</param>
    /// <exception cref="SettingsException">The file is invalid, or its password cannot be read.</exception>
    public static DataService Read(string path) => new ServiceFile(path).ToService();

    private DataService ToService()
    {
        string host = Text("host") ?? "";
        if (Uri.CheckHostName(host) == UriHostNameType.Unknown)
        {
            throw Flaw("host", "must be a host name or an IP address, without a scheme or a port");
        }

        if (!ushort.TryParse(Text("port"), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) || port == 0)
        {
            throw Flaw("port", "must be from 1 to 65535");
        }

        if (!bool.TryParse(Text("ask-each-job") ?? "true", out bool asks))
        {
            throw Flaw("ask-each-job", "must be true or false");
        }

        string? passwordFile = ExistingFile("password-file");
        string? authority = ExistingFile("ca-file");
        return new DataService
        {
            Host = host.Trim('[', ']'),
            Port = port,
            TlsName = ReadTlsName(host, isVerified: authority is not null),
            CaFile = authority,
            Database = Text("database"),
            User = Text("user"),
            Password = ReadPassword(passwordFile),
            AsksForEachJob = asks,
            Files = passwordFile is null ? [_path] : [_path, passwordFile],
        };
    }

    private string? ReadTlsName(string host, bool isVerified)
    {
        string? name = Text("tls-name");
        if ((isVerified || name is not null) && !ServiceForwarder.CanResolve(name ?? host))
        {
            throw Flaw("tls-name", "must be a host name in the service's certificate, and neither localhost nor an IP address");
        }

        return name;
    }

    private string? ReadPassword(string? file)
    {
        if (Text("password-variable") is { } variable)
        {
            if (file is not null)
            {
                throw Flaw("password-variable", "and password-file are both set. Leave one of them out");
            }

            return CommandContext.Current.Variable(variable) is { } value && IsLine(value)
                ? value
                : throw Flaw("password-variable", "must name an environment variable of this process that has one line");
        }

        if (file is null)
        {
            return null;
        }

        using var stream = File.OpenRead(file);
        if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(stream.SafeFileHandle) & OthersAccess) != 0)
        {
            throw Flaw("password-file", $"can be read or changed by other users. Run: chmod 600 '{file}'");
        }

        using var reader = new StreamReader(stream);
        string password = stream.Length <= MaxPasswordBytes ? reader.ReadToEnd().TrimEnd('\r', '\n') : "";
        return IsLine(password) ? password : throw Flaw("password-file", "must have one line, with only the password");
    }

    private static bool IsLine(string text) => text is not "" && !text.Any(char.IsControl);

    private string? ExistingFile(string key)
    {
        if (Text(key) is not { } given)
        {
            return null;
        }

        string path = Path.GetFullPath(HomePath.Expand(given), Path.GetDirectoryName(_path)!);
        return File.Exists(path) ? path : throw Flaw(key, "names no file. Give its path from the folder of this file");
    }

    private string? Text(string key) =>
        _entries.GetValueOrDefault(key) switch
        {
            null => null,
            { IsList: false, Texts: [var text] } when IsLine(text) => text,
            _ => throw Flaw(key, "must have one value"),
        };

    private SettingsException Flaw(string key, string flaw)
    {
        var place = _entries.GetValueOrDefault(key)?.Place ?? new SettingPlace(_path);
        return new SettingsException([new SettingError(place, $"{key} {flaw}.")]);
    }
}
