using DemoFl.Analytics.Evaluations;
using DemoFl.Learning;

namespace DemoFl.Node.Trainers;

/// <summary>Joins the parts of a trainer's scores. Its refusals reach the server, so they have no count or value.</summary>
internal sealed class ReceivedScores
{
    private const int MaxValues = 1 << 27;

    private readonly List<V1.Scores> _parts = [];
    private long _values;

    /// <exception cref="NoAnswerException">The parts are too large together.</exception>
    public void Add(V1.Scores? part)
    {
        if (part is null)
        {
            return;
        }

        _values += Math.Max(part.Values.Count, part.Labels.Count);
        if (_values > MaxValues)
        {
            throw new NoAnswerException($"its trainer gives more than {MaxValues:N0} scores; validate on fewer examples");
        }

        _parts.Add(part);
    }

    /// <exception cref="NoAnswerException">The scores are missing or invalid.</exception>
    public ExampleScores For(long examples)
    {
        if (_parts is [])
        {
            throw new NoAnswerException(
                "its trainer gives no scores, which curves need; see docs/guides/evaluation.md, or leave curves out"
            );
        }

        uint[] labels = Join(part => part.Labels);
        if (labels.Length != examples || _values % examples != 0 || _parts.Exists(part => part.AreLogits != _parts[0].AreLogits))
        {
            throw new NoAnswerException(
                "its trainer's scores do not match its examples; give one label and one row of scores for each. With several ranks, "
                    + "keep the sampler's order so that its padding is recognised, and do not set drop_last"
            );
        }

        return new ExampleScores(labels, Join(part => part.Values), _parts[0].AreLogits);
    }

    /// <summary>Allocates the result alone. Collecting a sequence of unknown length would leave as much again in the array pool.</summary>
    private T[] Join<T>(Func<V1.Scores, IList<T>> fieldOf)
    {
        var joined = new T[_parts.Sum(part => fieldOf(part).Count)];
        int start = 0;
        foreach (var values in _parts.Select(fieldOf))
        {
            values.CopyTo(joined, start);
            start += values.Count;
        }

        return joined;
    }
}
