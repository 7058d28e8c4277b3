using System.Text.Json;
using System.Text.Json.Serialization;

namespace DemoFl.JobCode;

/// <summary>One start of a job's code, as the node describes it to the relay and the agent.</summary>
/// <param name="Settings">The runtime.</param>
/// <param name="Needs">The paths that the other machine has itself.</param>
/// <param name="Carried">The paths that only the node has.</param>
/// <param name="Command">The code's command.</param>
internal sealed record RemoteLaunch(CodeSettings Settings, RuntimeNeeds Needs, CarriedPath[] Carried, CodeCommand Command)
{
    /// <summary>The index of the folder with the request, the reply or the trainer's socket.</summary>
    [JsonIgnore]
    public int Exchange => Array.FindIndex(Carried, path => path.Target == "/job/out");

    /// <summary>The index of training code's state; -1 for site functions.</summary>
    [JsonIgnore]
    public int State => Array.FindIndex(Carried, path => path.Target == "/job/state");

    public static RemoteLaunch Parse(byte[] json) => JsonSerializer.Deserialize(json, RemoteJson.Default.RemoteLaunch)!;

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, RemoteJson.Default.RemoteLaunch);
}

/// <summary>A file or folder of the node, of which the code gets a copy.</summary>
internal sealed record CarriedPath(string Path, string Target, bool IsFolder, bool IsWritable);

[JsonSerializable(typeof(RemoteLaunch))]
internal sealed partial class RemoteJson : JsonSerializerContext;
