using System.Text;
using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Coordinator.Storage;

/// <summary>The content of <c>job.json</c>. A record without a checksum gains one at its next change.</summary>
internal static class JobRecordFile
{
    private static readonly JsonFormatter Formatter = new(JsonFormatter.Settings.Default.WithIndentation());
    private static readonly JsonParser Parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    public static string Format(JobEntry job) => JsonChecksum.Add(Formatter.Format(job));

    /// <summary>Returns null for a damaged record.</summary>
    public static JobEntry? Parse(byte[] content)
    {
        try
        {
            using var reader = new StreamReader(new MemoryStream(content), Encoding.UTF8);
            var job = JsonChecksum.Verify(reader.ReadToEnd()) is { } json ? Parser.Parse<JobEntry>(json) : null;
            return job?.Inputs.Concat(job.Results).All(file => JobFolder.IsValidName(file.Name)) == true ? job : null;
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or InvalidJsonException)
        {
            return null;
        }
    }
}
