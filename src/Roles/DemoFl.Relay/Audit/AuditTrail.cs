using System.Text.Json;
using DemoFl.Protocol;
using DemoFl.Storage;

namespace DemoFl.Relay.Audit;

/// <summary>Reads the audit of a run, also while a server writes it, and checks that its lines are linked as they were written.</summary>
internal static class AuditTrail
{
    /// <summary>Judges the audit files of a run folder up to the first line that is wrong.</summary>
    /// <param name="folder">The run folder.</param>
    /// <param name="wanted">The hash of a line that must still be there, or null.</param>
    /// <exception cref="FileNotFoundException">There is no audit.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static AuditVerdict Verify(string folder, Hash256? wanted = null)
    {
        string path = Path.Combine(folder, AuditFile.Name);
        string[] files = [.. new[] { AuditFile.PreviousOf(path), path }.Where(File.Exists)];
        if (files.Length == 0)
        {
            throw new FileNotFoundException($"There is no audit log in {folder}. Name the folder of a run.");
        }

        // Only where a file has been replaced may lines be missing before the first.
        var reading = new Reading(wanted, mayBeginLater: files.Length == 2);
        foreach (string file in files)
        {
            if (!reading.Take(file))
            {
                break;
            }
        }

        return reading.Verdict;
    }

    private sealed class Reading(Hash256? wanted, bool mayBeginLater)
    {
        private long _first;
        private ChainLink _last;
        private long _loose;
        private string? _problem;
        private bool _holds = wanted is null;

        public AuditVerdict Verdict => new(_first, _last, _loose, _problem, _holds);

        /// <summary>Reads a file; false when a line in it is wrong.</summary>
        public bool Take(string path)
        {
            foreach (var (row, line) in LineFile.Read(path).Lines.Index())
            {
                if (Objection(line.Span) is { } objection)
                {
                    _problem = $"{path}:{row + 1}: {objection}";
                    return false;
                }
            }

            return true;
        }

        private string? Objection(ReadOnlySpan<byte> line)
        {
            (long Number, Hash256 Previous)? link;
            try
            {
                link = AuditLine.LinkOf(line);
            }
            catch (JsonException)
            {
                _loose++;
                return null;
            }

            if (link is not var (number, previous))
            {
                _loose++;
                return _last.Number == 0 ? null : "this line is not linked to the one before it";
            }

            if (_last.Number == 0 && mayBeginLater)
            {
                _last = new ChainLink(number - 1, previous);
            }

            if (_last.Objection(number, previous) is { } objection)
            {
                return objection;
            }

            _first = _first == 0 ? number : _first;
            _last = _last.Then(line);
            _holds |= _last.Hash == wanted;
            return null;
        }
    }
}
