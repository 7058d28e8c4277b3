using System.Collections.ObjectModel;
using System.Data;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Reports;
using DemoFl.Jobs;

namespace DemoFl.Sdk;

/// <summary>The outcome of a job. It is held in memory, and needs no folder.</summary>
public sealed class FederationResult
{
    private const string BestFile = "best.safetensors";

    private readonly Dictionary<string, string> _files = [];
    private readonly Dictionary<string, DataTable> _tables = [];
    private readonly LibraryCall _call;
    private readonly string _reason;
    private string? _answerText;
    private Diagnostic[] _ofAnswer = [];

    internal FederationResult(LibraryCall call, bool succeeded, string reason)
    {
        _call = call;
        _reason = reason;
        Succeeded = succeeded;
    }

    /// <summary>False only for the download of a job that failed or was stopped. Other calls throw in that case.</summary>
    public bool Succeeded { get; }

    /// <summary>The final model; null for a query or trees.</summary>
    public ModelWeights? Model { get; private set; }

    /// <summary>The best model by the job's <c>best-by</c>; null if no model was evaluated.</summary>
    public ModelWeights? BestModel { get; private set; }

    /// <summary>
    /// The metrics of the model after each training or boosting round, in order. The names <c>train_*</c> and <c>val_*</c> are the
    /// parties' figures in training and in validation, and <c>loss</c> and <c>accuracy</c> are those on the job's test data.
    /// </summary>
    public IReadOnlyDictionary<int, IReadOnlyDictionary<string, double>> History { get; private set; } =
        ReadOnlyDictionary<int, IReadOnlyDictionary<string, double>>.Empty;

    /// <summary>A query's tables, or the <c>evaluation</c> of training with a schema. Suppressed cells are <see cref="DBNull"/>.</summary>
    public IReadOnlyDictionary<string, DataTable> Tables => _tables;

    /// <summary>The texts of the result's files by name, such as <c>result.html</c>, or XGBoost's <c>model.json</c> for trees.</summary>
    public IReadOnlyDictionary<string, string> Files => _files;

    /// <summary>The texts of the warnings among the <see cref="Diagnostics"/> that are not ignored.</summary>
    public IReadOnlyList<string> Warnings => [.. Diagnostics.WarningTexts()];

    /// <summary>The warnings and notes about data, settings, trainers and dropped parties, including ignored ones.</summary>
    public IReadOnlyList<Diagnostic> Diagnostics => _call.Diagnostics;

    /// <summary>A query's result as the command prints it, or else the history, the outcome and the warnings.</summary>
    public override string ToString()
    {
        string outcome = (_answerText ?? _reason).TrimEnd();
        var rounds = History.Select(round => MetricHistory.LineOf(round.Key, round.Value));
        var unshown = Diagnostics.Warnings().ExceptBy(_ofAnswer.Select(shown => shown.Key), warning => warning.Key);
        return string.Join(Environment.NewLine, [.. rounds, outcome, .. unshown.Select(warning => warning.ToString())]);
    }

    internal FederationResult WithModel(string? path)
    {
        switch (File.Exists(path) ? Path.GetExtension(path) : null)
        {
            case ".safetensors":
                Model = ModelWeights.Load(path!);
                break;
            case ".json":
                _files[Path.GetFileName(path!)] = File.ReadAllText(path!);
                break;
        }

        return this;
    }

    /// <summary>Reads the folder of a run or of a download.</summary>
    internal FederationResult WithFolder(string folder, JobTask task)
    {
        foreach (string path in Directory.GetFiles(folder, "result*").Union(Directory.GetFiles(folder, "*.json")))
        {
            _files[Path.GetFileName(path)] = File.ReadAllText(path);
        }

        var report = RunReport.Read(Path.Combine(folder, RunReport.FileName)) ?? new RunReport();
        var stored = JsonNode.Parse(_files.GetValueOrDefault(RunResults.Json, "{}"));
        var answer = StoredAnswer.Of(stored, report);
        string best = Path.Combine(folder, BestFile);
        BestModel = File.Exists(best) ? ModelWeights.Load(best) : null;
        History = MetricHistory.Of(report, task);
        answer.Tables.ForEach(table => _tables[table.Name] = table.ToDataTable());
        _ofAnswer = DiagnosticJson.ListIn(stored);
        DiagnosticSink.Report(report.Diagnostics.Concat(_ofAnswer));
        _answerText = _files.TryGetValue(RunResults.Text, out string? text) ? ResultText.Of(text, _ofAnswer) : null;
        return this;
    }
}
