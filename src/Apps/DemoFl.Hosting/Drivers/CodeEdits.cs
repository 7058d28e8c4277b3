using DemoFl.Storage;

namespace DemoFl.Hosting.Drivers;

/// <summary>Notices that the analyst has edited a job's code, which the open job does not follow.</summary>
/// <param name="folder">The code's folder.</param>
/// <param name="code">Its content when the job was opened.</param>
internal sealed class CodeEdits(string folder, CodeArchive code)
{
    /// <summary>When each file was written, as of the last comparison.</summary>
    private readonly Dictionary<string, DateTime> _written = [];

    /// <summary>Warns once of each edit.</summary>
    public void Report(uint job)
    {
        foreach (var (name, text) in code.Files)
        {
            var file = new FileInfo(Path.Combine(folder, name));
            if (!file.Exists || _written.GetValueOrDefault(name) == file.LastWriteTimeUtc)
            {
                continue;
            }

            _written[name] = file.LastWriteTimeUtc;
            if (File.ReadAllText(file.FullName) != text.TrimStart('\uFEFF'))
            {
                string warning = $"{name} has been edited, but job {job} runs the version with which it was opened. Open a new job.";
                DiagnosticSink.Report(FunctionCodes.CodeEdited.Of(name, warning));
            }
        }
    }
}
