using System.Text.Json.Nodes;

namespace DemoFl.Cli.Commands;

/// <summary>How often each class was taken for which: rows are the true classes, columns the predicted ones.</summary>
internal sealed class Confusion
{
    /// <summary>The most classes of which the whole matrix is given out.</summary>
    public const int MaxMatrixClasses = 1_000;

    private readonly int[] _counts, _correct, _predicted;
    private readonly int[][]? _matrix;
    private IReadOnlyList<string>? _names;

    private Confusion(int classes)
    {
        (_counts, _correct, _predicted) = (new int[classes], new int[classes], new int[classes]);
        _matrix = classes <= MaxMatrixClasses ? [.. Enumerable.Range(0, classes).Select(_ => new int[classes])] : null;
    }

    public int Count => _counts.Sum();

    public double Accuracy => (double)_correct.Sum() / Count;

    /// <summary>Counts the predictions.</summary>
    public static Confusion Of(IReadOnlyList<int> labels, IReadOnlyList<int> predictions, int classes)
    {
        var confusion = new Confusion(classes);
        for (var i = 0; i < labels.Count; i++) confusion.Add(labels[i], predictions[i], 1);
        return confusion;
    }

    /// <summary>Sets the names of the classes, by index.</summary>
    public Confusion Named(IReadOnlyList<string>? names)
    {
        _names = names;
        return this;
    }

    /// <summary>A line per class that occurs: examples, recall and precision.</summary>
    public TextTable Table()
    {
        var table = new TextTable("class", "examples", "recall", "precision");
        for (var label = 0; label < _counts.Length; label++)
        {
            if (_counts[label] + _predicted[label] > 0)
                table.Add(NameOf(label), $"{_counts[label]}", Share(_correct[label], _counts[label]),
                    Share(_correct[label], _predicted[label]));
        }

        return table;
    }

    public JsonArray ClassesJson() => [.. Enumerable.Range(0, _counts.Length).Select(label => (JsonNode)new JsonObject
    {
        ["class"] = label, ["examples"] = _counts[label], ["predicted"] = _predicted[label], ["correct"] = _correct[label],
        ["name"] = NameOf(label),
    })];

    /// <summary>The matrix, or null when there are too many classes for it.</summary>
    public JsonArray? MatrixJson() => _matrix is null ? null : [.. _matrix.Select(row => (JsonNode)JsonOutput.ArrayOf(row))];

    private string NameOf(int label) => _names?.ElementAtOrDefault(label) ?? $"{label}";

    private void Add(int label, int predicted, int examples)
    {
        _counts[label] += examples;
        _predicted[predicted] += examples;
        if (label == predicted) _correct[label] += examples;
        if (_matrix is not null) _matrix[label][predicted] += examples;
    }

    private static string Share(int part, int whole) => whole == 0 ? "" : $"{100.0 * part / whole:F1}%";
}
