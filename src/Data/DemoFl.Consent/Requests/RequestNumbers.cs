using System.Text.Json;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Consent;

/// <summary>
/// Numbers the requests of a state folder. A number names one version of one request in one place, and is never given to another, so an
/// analyst can neither choose it nor change what it stands for. Safe across processes.
/// </summary>
/// <param name="state">The state folder.</param>
internal sealed class RequestNumbers(string state)
{
    /// <summary>Older numbers lapse, so that a server cannot fill the disk.</summary>
    private const int Capacity = 10_000;

    private readonly string _path = Path.Combine(state, "request-numbers.json");

    /// <summary>The command that shows a request.</summary>
    public string CommandFor(Request request) =>
        $"`demofl approve {request.Number?.ToString() ?? request.Lead.Ask.Id} --show --state {state}`";

    /// <summary>Numbers new requests, and returns all numbers by digest. If the file cannot be used, owners go by IDs.</summary>
    public Dictionary<string, int> Assign(Request[] requests)
    {
        try
        {
            var numbers = Read();
            if (Array.TrueForAll(requests, request => numbers.ContainsKey(request.Digest)))
            {
                return numbers;
            }

            using var fileLock = OwnerBook.AcquireLock(_path);
            numbers = Read();
            int last = numbers.Values.DefaultIfEmpty().Max();
            foreach (var request in requests.Where(request => !numbers.ContainsKey(request.Digest)))
            {
                last++;
                numbers[request.Digest] = last;

                // A section that outlives its job keeps the number, so that the next job's request gets the next one.
                if (request.Sections is [var only])
                {
                    numbers[only.Digest] = last;
                }

                foreach (var section in request.Sections)
                {
                    numbers.TryAdd(section.Digest, last);
                }
            }

            numbers = numbers.Where(entry => entry.Value > last - Capacity).ToDictionary();
            DurableFile.Write(_path, file => JsonSerializer.Serialize(file, numbers, ConsentJson.Default.DictionaryStringInt32));
            return numbers;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            return [];
        }
    }

    private Dictionary<string, int> Read() =>
        File.Exists(_path)
            ? JsonSerializer.Deserialize(File.ReadAllBytes(_path), ConsentJson.Default.DictionaryStringInt32) ?? throw new JsonException()
            : [];
}
