using System.Collections.Immutable;
using System.Globalization;
using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.Jobs;

namespace DemoFl.Hosting;

/// <summary>The file by which institutions know each other: the name of their run, and a line for each with its name, address and key.</summary>
internal static class PeersFile
{
    private const string RunKey = "run", MembersKey = "institutions", VersionKey = "version";

    private static readonly string[] Keys = [RunKey, MembersKey];
    private static readonly SettingsFile Yaml = new("peers file", "keys peers", [.. Keys, VersionKey]);

    /// <summary>Whether a text has one of the keys, right or wrong otherwise.</summary>
    public static bool IsLike(string text) => text.Split('\n').Any(line => Array.Exists(Keys, key => line.StartsWith($"{key}:", StringComparison.Ordinal)));

    /// <summary>Reads a peers file. Reports every error at once, with its line.</summary>
    /// <exception cref="SettingsException">Anything wrong, all of it.</exception>
    public static PeerList Read(string path)
    {
        var errors = new List<SettingError>();
        var entries = Yaml.Read(path, errors);
        foreach (string key in Keys.Except(entries.Select(e => e.Key)))
        {
            errors.Add(new SettingError(new SettingPlace(path), $"there is no '{key}'. See `demofl keys peers --help` for an example."));
        }

        string run = entries.FirstOrDefault(e => e.Key == RunKey) is { } name ? RunOf(name, errors) : "";
        var members = entries.FirstOrDefault(e => e.Key == MembersKey) is { } list ? MembersOf(list, errors) : [];
        ulong version = entries.FirstOrDefault(e => e.Key == VersionKey) is { } number ? VersionOf(number, errors) : 1;
        return errors.Count == 0
            ? new PeerList(run, members) { Version = version }
            : throw new SettingsException([.. errors.OrderBy(e => e.Place?.Line)]);
    }

    /// <summary>The list as a file that <see cref="Read"/> takes.</summary>
    public static string Format(PeerList list) => $"""
        # Who trains together without a server. Every institution has this file; only the addresses may differ from place to place.
        {RunKey}: {list.Run}{(list.Version > 1 ? $"\n{VersionKey}: {list.Version}" : "")}
        {MembersKey}:
        {string.Join('\n', list.Members.Select(m => $"  - {m.Name} {m.Address.OriginalString} {Convert.ToBase64String(m.PublicKey.Span)}"))}

        """;

    private static ulong VersionOf(SettingEntry entry, List<SettingError> errors)
    {
        if (entry is { Texts: [var text], IsList: false }
            && uint.TryParse(text, CultureInfo.InvariantCulture, out uint version) && version > 0)
        {
            return version;
        }

        errors.Add(new SettingError(entry.Place, $"{VersionKey} is an integer from 1."));
        return 1;
    }

    private static string RunOf(SettingEntry entry, List<SettingError> errors)
    {
        if (entry is not { Texts: [var run], IsList: false })
        {
            errors.Add(new SettingError(entry.Place, $"{RunKey} takes one value, not a list or a map."));
            return "";
        }

        if (PeerList.RunError(run) is { } complaint)
        {
            errors.Add(new SettingError(entry.Place, complaint));
        }

        return run;
    }

    private static ImmutableArray<Peer> MembersOf(SettingEntry entry, List<SettingError> errors)
    {
        if (entry is not { Texts: { } lines, IsList: true })
        {
            errors.Add(new SettingError(entry.Place, $"{MembersKey} is a list of lines '- NAME https://HOST:PORT KEY'."));
            return [];
        }

        if (PeerList.CountError(lines.Count) is { } complaint)
        {
            errors.Add(new SettingError(entry.Place, complaint));
        }

        var read = lines.Zip(entry.Places, (line, place) => (Peer: PeerOf(line), Place: place)).ToLookup(r => r.Peer is not null);
        errors.AddRange(read[false].Select(r => new SettingError(r.Place, "an institution is written as 'NAME https://HOST:PORT KEY'.")));
        var (peers, places) = (read[true].Select(r => r.Peer!).ToImmutableArray(), read[true].Select(r => r.Place).ToArray());
        errors.AddRange(new PeerList("", peers).MemberErrors().Select(e => new SettingError(places[e.Member], e.Complaint)));
        return peers;
    }

    /// <summary>What a line says, right or wrong; null when it does not say all of it.</summary>
    private static Peer? PeerOf(string line)
    {
        if (line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) is not [var name, var text, var encoded]
            || !Uri.TryCreate(text, UriKind.Absolute, out var address))
        {
            return null;
        }

        byte[] key = new byte[IdentityPublicKey.Size];
        return new Peer(name, address, Convert.TryFromBase64String(encoded, key, out int size) ? key.AsMemory(0, size) : default);
    }
}
