using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Coordinator.Storage;
using DemoFl.Storage;

namespace DemoFl.Relay.Jobs;

/// <summary>Keeps the <see cref="JobTrace"/> of each deleted job in a file such as <c>jobs/0001.sites</c>. Thread-safe.</summary>
internal sealed class DeletedJobs
{
    private readonly string _folder;
    private readonly ConcurrentDictionary<uint, JobTrace> _traces = [];

    /// <param name="folder">The folder of the jobs.</param>
    public DeletedJobs(string folder)
    {
        _folder = folder;
        foreach (string path in Directory.EnumerateFiles(folder, $"*{JobFolder.TraceExtension}"))
        {
            if (uint.TryParse(Path.GetFileNameWithoutExtension(path), out uint number) && Read(path) is { } trace)
            {
                _traces[number] = trace;
            }
            else
            {
                Damaged.Add(path);
            }
        }
    }

    /// <summary>The traces by job number.</summary>
    public IReadOnlyDictionary<uint, JobTrace> Traces => _traces;

    /// <summary>The files that could not be read at the start.</summary>
    public List<string> Damaged { get; } = [];

    /// <summary>Remembers a trace and stores it durably.</summary>
    /// <exception cref="IOException">It cannot be stored.</exception>
    public void Add(uint number, JobTrace trace)
    {
        _traces[number] = trace;
        byte[] content = Encoding.UTF8.GetBytes(JsonChecksum.Add(JsonSerializer.Serialize(trace, JobTraceJson.Default.JobTrace)));
        DurableFile.Write(Path.Combine(_folder, $"{number:0000}{JobFolder.TraceExtension}"), file => file.Write(content));
    }

    private static JobTrace? Read(string path)
    {
        try
        {
            return JsonChecksum.Verify(File.ReadAllText(path)) is { } json
                ? JsonSerializer.Deserialize(json, JobTraceJson.Default.JobTrace)
                : null;
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(JobTrace))]
internal sealed partial class JobTraceJson : JsonSerializerContext;
