using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.Jobs;
using YamlDotNet.RepresentationModel;

namespace DemoFl.Hosting.Kits;

/// <summary>The organiser's list of servers, sites, spares and people.</summary>
internal sealed class FederationFile
{
    private const string NameKey = "name",
        ServersKey = "servers",
        SitesKey = "sites",
        SparesKey = "spares",
        CandidatesKey = "candidates",
        PeopleKey = "people";
    private const string HostKey = "host",
        PortKey = "port",
        ClusterPortKey = "cluster-port";
    private const int DefaultPort = 7070,
        DefaultClusterPort = 7071;

    private static readonly SettingsFile Yaml = new(
        "federation file",
        "kit issue",
        [NameKey, ServersKey, SitesKey, SparesKey, CandidatesKey, PeopleKey]
    );
    private static readonly KnownKeys ServerKeys = new([HostKey, PortKey, ClusterPortKey]);
    private static readonly Dictionary<string, PersonRole> Roles = Enum.GetValues<PersonRole>()
        .ToDictionary(role => role.ToString().ToLowerInvariant());

    private readonly string _path;
    private readonly List<SettingError> _errors = [];
    private readonly HashSet<string> _addresses = [];

    /// <summary>Reads a file. Reports every error at once, with its line.</summary>
    /// <exception cref="SettingsException">The file is missing or invalid.</exception>
    public FederationFile(string path)
    {
        _path = path;
        var entries = Yaml.Read(path, _errors).ToDictionary(entry => entry.Key);
        foreach (string key in ((string[])[NameKey, ServersKey, SitesKey]).Except(entries.Keys))
        {
            _errors.Add(new SettingError(new SettingPlace(path), $"there is no '{key}'. See `demofl kit issue --help` for an example."));
        }

        // The candidates refer to the sites and spares.
        foreach (var entry in entries.Values.OrderBy(entry => entry.Key == CandidatesKey))
        {
            Read(entry);
        }

        if (_errors.Count > 0)
        {
            throw new SettingsException([.. _errors.OrderBy(error => error.Place?.Line)]);
        }
    }

    public string Name { get; private set; } = "";

    /// <summary>Every participant, in the file's order.</summary>
    public OrderedDictionary<string, ParticipantKind> Participants { get; } = [];

    public List<RosterServer> Servers { get; } = [];

    /// <summary>The nodes that may lead; empty if the file does not restrict them.</summary>
    public List<string> Candidates { get; } = [];

    public Dictionary<string, PersonRole> People { get; } = [];

    /// <summary>The JSON schema, without its header.</summary>
    public static JsonObject Schema() =>
        JsonNode
            .Parse(
                $$"""
                {
                  "$defs": { "name": { "type": "string", "pattern": "^[a-z0-9][a-z0-9._-]{0,62}$" } },
                  "required": ["{{NameKey}}", "{{ServersKey}}", "{{SitesKey}}"],
                  "properties": {
                    "{{NameKey}}": { "description": "The federation's name. It cannot change.", "$ref": "#/$defs/name" },
                    "{{ServersKey}}": {
                      "description": "One server, or at least three for a cluster, by name.",
                      "type": "object", "minProperties": 1, "propertyNames": { "$ref": "#/$defs/name" },
                      "additionalProperties": {
                        "type": "object", "required": ["{{HostKey}}"], "additionalProperties": false,
                        "properties": {
                          "{{HostKey}}": { "description": "DNS name or IP address.", "type": "string" },
                          "{{PortKey}}": {
                            "description": "Port for sites and people.",
                            "type": "integer", "minimum": 1, "maximum": 65535, "default": {{DefaultPort}}
                          },
                          "{{ClusterPortKey}}": {
                            "description": "Port for the other servers.",
                            "type": "integer", "minimum": 1, "maximum": 65535, "default": {{DefaultClusterPort}}
                          }
                        }
                      }
                    },
                    "{{SitesKey}}": { "description": "The data owners' names.", "type": "array", "items": { "$ref": "#/$defs/name" } },
                    "{{SparesKey}}": {
                      "description": "The names of nodes without data, which stand by to lead.",
                      "type": "array", "items": { "$ref": "#/$defs/name" }
                    },
                    "{{CandidatesKey}}": {
                      "description": "The only sites and spares that may lead.", "type": "array", "items": { "$ref": "#/$defs/name" }
                    },
                    "{{PeopleKey}}": {
                      "description": "Each user's role, by name.", "type": "object", "propertyNames": { "$ref": "#/$defs/name" },
                      "additionalProperties": { "enum": {{JsonOutput.ArrayOf(Roles.Keys).ToJsonString()}} }
                    }
                  }
                }
                """
            )!
            .AsObject();

    private static string TextOf(YamlNode? node) => (node as YamlScalarNode)?.Value ?? "";

    private SettingPlace PlaceOf(YamlNode node) => new(_path, (int)node.Start.Line);

    private void Read(SettingEntry entry)
    {
        switch (entry)
        {
            case { Key: NameKey, Texts: [var name], IsList: false } when NodeName.IsValid(name):
                Name = name;
                break;
            case { Key: ServersKey, Map.Children: var servers } when servers.Count == 1 || PeerList.CountError(servers.Count) is null:
                foreach (var (name, server) in servers)
                {
                    AddServer(name, server, isCluster: servers.Count > 1);
                }

                break;
            case { Key: SitesKey or SparesKey, Texts: { } nodes, IsList: true }:
                foreach (var (node, place) in nodes.Zip(entry.Places))
                {
                    Add(node, entry.Key == SitesKey ? ParticipantKind.Site : ParticipantKind.Spare, place);
                }

                break;
            case { Key: CandidatesKey, Texts: { } candidates, IsList: true }:
                foreach (var (candidate, place) in candidates.Zip(entry.Places))
                {
                    AddCandidate(candidate, place);
                }

                break;
            case { Key: PeopleKey, Map.Children: var people } when people.Values.All(role => Roles.ContainsKey(TextOf(role))):
                foreach (var (name, role) in people)
                {
                    Add(TextOf(name), ParticipantKind.Person, PlaceOf(name));
                    People[TextOf(name)] = Roles[TextOf(role)];
                }

                break;
            case { Key: PeopleKey, Texts: [""] }:
                break;
            default:
                string form = entry.Key switch
                {
                    NameKey => NodeName.Rule,
                    ServersKey => $"one server, or 3 to {Protocol.ConsensusRules.MaxMembers}, each as 'NAME: {{host: HOST}}'",
                    SitesKey or SparesKey or CandidatesKey => "a list of names",
                    _ => $"lines 'NAME: ROLE' with the roles {string.Join(", ", Roles.Keys)}",
                };
                _errors.Add(new SettingError(entry.Place, $"{entry.Key} needs {form}."));
                break;
        }
    }

    private void Add(string name, ParticipantKind kind, SettingPlace place)
    {
        if (!NodeName.IsValid(name) || !Participants.TryAdd(name, kind))
        {
            _errors.Add(new SettingError(place, $"'{name}' is listed twice or is no name. Each name is unique, and has {NodeName.Rule}."));
        }
    }

    private void AddCandidate(string name, SettingPlace place)
    {
        if (!Participants.TryGetValue(name, out var kind) || kind is not (ParticipantKind.Site or ParticipantKind.Spare))
        {
            _errors.Add(new SettingError(place, $"the candidate '{name}' is not a node. List it under sites or spares, or leave it out."));
        }
        else if (!Candidates.Contains(name))
        {
            Candidates.Add(name);
        }
    }

    private void AddServer(YamlNode name, YamlNode server, bool isCluster)
    {
        Add(TextOf(name), ParticipantKind.Server, PlaceOf(name));
        var values = new Dictionary<string, string>();
        foreach (var (key, value) in (server as YamlMappingNode ?? []).Children)
        {
            values[TextOf(key)] = TextOf(value);
            if (!ServerKeys.Has(TextOf(key)))
            {
                _errors.Add(ServerKeys.Unknown(PlaceOf(key), TextOf(key)));
            }
        }

        var url = UrlOf(PortKey, DefaultPort);
        var peerUrl = isCluster ? UrlOf(ClusterPortKey, DefaultClusterPort) : null;
        if (url is null || (isCluster && peerUrl is null))
        {
            _errors.Add(
                new SettingError(
                    PlaceOf(name),
                    $"the server '{TextOf(name)}' needs a host (a DNS name or IP address, without scheme or port) "
                        + "and ports from 1 to 65535 that are not listed for that host already."
                )
            );
            return;
        }

        Servers.Add(new RosterServer(TextOf(name), url, peerUrl));

        Uri? UrlOf(string key, int preset)
        {
            string host = values.GetValueOrDefault(HostKey, "").ToLowerInvariant();
            string port = values.GetValueOrDefault(key, $"{preset}");
            if (ParseAddress(host, port) is not { } address || !_addresses.Add(address))
            {
                return null;
            }

            return new Uri($"https://{address}");
        }
    }

    /// <summary>HOST:PORT, with an IP address in its canonical form; null if either is invalid.</summary>
    private static string? ParseAddress(string host, string portText)
    {
        if (Uri.CheckHostName(host) == UriHostNameType.Unknown || !host.All(char.IsAscii))
        {
            return null;
        }

        if (!ushort.TryParse(portText, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) || port == 0)
        {
            return null;
        }

        return IPAddress.TryParse(host, out var ip) ? $"{new IPEndPoint(ip, port)}" : $"{host}:{port}";
    }
}
