using System.Globalization;

namespace DemoFl.Node.Trainers;

/// <summary>
/// The first round in which a party's trainer has trained in each run. It tells a trainer that has lost its state in a restart from one
/// that is merely late. The file has a line with a run and that round's index; the last line of a run counts. Thread-safe.
/// </summary>
/// <param name="path">The file; null to remember for the life of the process only.</param>
internal sealed class TrainedRuns(string? path = null)
{
    private readonly Lock _gate = new();
    private Dictionary<string, uint>? _firstRounds;

    private Dictionary<string, uint> FirstRounds => _firstRounds ??= Read();

    public bool HasTrainedBefore(string run, uint index)
    {
        lock (_gate)
        {
            return FirstRounds.TryGetValue(run, out uint first) && first < index;
        }
    }

    public void Add(string run, uint index)
    {
        lock (_gate)
        {
            if (FirstRounds.TryGetValue(run, out uint first) && first <= index)
            {
                return;
            }

            FirstRounds[run] = index;
            Append(string.Create(CultureInfo.InvariantCulture, $"{run} {index}\n"));
        }
    }

    private void Append(string line)
    {
        if (path is null)
        {
            return;
        }

        try
        {
            File.AppendAllText(path, line);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A node may run without a writable folder, and then remembers only until it ends.
        }
    }

    private Dictionary<string, uint> Read()
    {
        Dictionary<string, uint> firstRounds = [];
        foreach (string line in File.Exists(path) ? File.ReadLines(path) : [])
        {
            if (line.Split(' ') is [var run, var round] && uint.TryParse(round, CultureInfo.InvariantCulture, out uint index))
            {
                firstRounds[run] = index;
            }
        }

        return firstRounds;
    }
}
