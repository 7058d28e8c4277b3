using System.CommandLine;
using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Tables;
using DemoFl.Trees;

namespace DemoFl.Cli.Commands;

/// <summary>A checkpoint, the model that it belongs to and a part of a data set that suits both: the options for it and the
/// checks.</summary>
internal sealed class ModelUse
{
    private const string TestPart = EvaluationRows.Test, TrainPart = EvaluationRows.Train;
    private const int ColumnsShown = 8;

    private readonly Argument<string> _file = Checkpoint.Argument();

    private readonly Option<string> _data = new("--data")
    {
        Description = "Dataset: a table's path, generated[:...], mnist:DIR or cifar10:DIR.",
        Required = true,
    };

    private readonly Option<string?> _model = new("--model")
    {
        Description = "Architecture: softmax, mlp:UNITS[,UNITS] or cnn. Default: from the checkpoint's metadata, "
            + "which a model that stores its columns always uses.",
    };

    private readonly Option<string> _split = new("--split")
    {
        Description = "Use only this split. Default: every row of a table's path, or the test split of an image dataset.",
        DefaultValueFactory = _ => TestPart,
    };

    private readonly Option<bool> _byPosition = new("--by-position")
    {
        Description = "For a model that does not store its columns' names: confirm that the table's columns have the order of training.",
    };

    private (ParseResult Parsed, Checkpoint Checkpoint)? _last;

    public ModelUse() => _split.AcceptOnlyFromAmong(TestPart, TrainPart);

    /// <summary>As many threads as cores.</summary>
    public static int Threads => Math.Min(Environment.ProcessorCount, Evaluator.MaxThreads);

    public void AddTo(Command command)
    {
        command.Add(_file);
        foreach (var option in (Option[])[_data, _model, _split, _byPosition]) command.Add(option);
    }

    /// <summary>A part of the set, to judge the checkpoint by.</summary>
    /// <exception cref="CliException">Checkpoint, model and data do not fit together; the message says which and what to do.</exception>
    public (Checkpoint Checkpoint, Model Model, Dataset Data) Read(ParseResult parsed, bool all = false)
    {
        // Warnings are printed only on success, so that an error stays one line.
        List<Diagnostic> warnings = [];
        var result = Load(parsed, all, warnings);
        DiagnosticSink.Report(warnings);
        return result;
    }

    private (Checkpoint Checkpoint, Model Model, Dataset Data) Load(ParseResult parsed, bool all, List<Diagnostic> warnings)
    {
        var checkpoint = LoadOnce(parsed);
        var (dataSpec, part) = (parsed.GetRequiredValue(_data), parsed.GetRequiredValue(_split));
        var table = TableOf(parsed, checkpoint);
        var data = EvaluationRows.Load(dataSpec, table?.Task, parsed.GetResult(_split) is { Implicit: false } ? part : null, all, warnings);
        if (data.Count == 0) throw EvaluationRows.NoSplit(dataSpec, part);
        if (table is not null)
        {
            EvaluationRows.WarnOfGaps(table, dataSpec, warnings);
            return (checkpoint, table.Model, data);
        }

        var spec = SpecOf(parsed, checkpoint);
        data = AsTheModelWants(data, spec, dataSpec);
        var model = ModelFor(checkpoint, spec, data);
        if (data.Names is not null) RequireStatedInputs(parsed, data, spec);
        if (data.Names?.Classes is { } classes && classes.Count < model.Classes)
            throw new CliException(
                $"The table has {classes.Count} of the model's {model.Classes} classes, and the model does not store their names, so they "
                + "cannot be numbered. Append ,classes=NAME/NAME/... with all of them to the table's path.");
        return (checkpoint, model, data);
    }

    /// <summary>The predictions of a model with a schema for a table's labelled rows; null for any other model or dataset.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public (string File, string Model, TableTask Task, TableAnswer[] Answers, List<Diagnostic> Warnings)? ReadAnswers(
        ParseResult parsed, bool all, CancellationToken ct)
    {
        var (file, dataSpec) = (parsed.GetRequiredValue(_file), parsed.GetRequiredValue(_data));
        if (Trees(parsed) is not null) return Of(TreesFile.Read(file), TreeRun.Subject, null, Datasets.IsTable(dataSpec));
        return TableOf(parsed, LoadOnce(parsed)) is { Task.IsAgreed: true } table
            ? Of(table, table.Model.Name, parsed.GetResult(_split) is { Implicit: false } ? parsed.GetValue(_split) : null, all)
            : null;

        (string, string, TableTask, TableAnswer[], List<Diagnostic>) Of(ITableModel model, string name, string? split, bool everyRow)
        {
            var (answers, warnings) = EvaluationRows.Answer(model, dataSpec, split, everyRow, ct);
            return (file, name, model.Task, answers, warnings);
        }
    }

    /// <summary>The model with the rows of a table that it is to answer; null where it does not know its columns, or where the data are a part of a set.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public (ITableModel Model, SchemaRows Rows, string Of)? ReadTable(ParseResult parsed)
    {
        string dataSpec = parsed.GetRequiredValue(_data);
        if (Trees(parsed) is var (path, _))
        {
            ITableModel trees = TreesFile.Read(path);
            return (trees, trees.OpenRows(dataSpec), $"the rows of {dataSpec}");
        }

        var checkpoint = LoadOnce(parsed);
        return parsed.GetResult(_split) is { Implicit: false } || TableOf(parsed, checkpoint) is not { } model ? null : (model, model.OpenRows(dataSpec), $"the rows of {dataSpec}");
    }

    /// <summary>What the checkpoint is to answer: every row of a table in its order, unless --split names a part; else that part of the set.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public (Checkpoint Checkpoint, Model Model, Questions Questions) ReadQuestions(ParseResult parsed)
    {
        var checkpoint = LoadOnce(parsed);
        var (spec, dataSpec) = (SpecOf(parsed, checkpoint), parsed.GetRequiredValue(_data));
        var tensors = checkpoint.Layout.Tensors;
        var rows = parsed.GetResult(_split) is { Implicit: false } || tensors[0].Dimensions is not ([_] or [_, _]) || tensors[^1].Dimensions is not [<= Dataset.MaxClasses]
            ? null
            : Datasets.LoadRows(dataSpec, tensors[0].Dimensions[^1], tensors[^1].Dimensions[0]);
        if (rows is null)
        {
            var (_, model, part) = Read(parsed);
            if (model.Objective.IsRegression)
                throw new CliException("A regression model predicts every row of a table. Leave --split out.");
            return (checkpoint, model, new Questions(part, $"the {parsed.GetValue(_split)} split of {dataSpec}", null));
        }

        var examples = AsTheModelWants(rows.Examples, spec, dataSpec);
        var fitting = ModelFor(checkpoint, spec, examples);
        RequireStatedInputs(parsed, examples, spec);
        return (checkpoint, fitting, new Questions(examples, $"the rows of {dataSpec}", rows));
    }

    /// <summary>The predictions of a fitted formula; null for any other model.</summary>
    public FormulaPredictions? Formula(ParseResult parsed, Option<bool> json)
    {
        var (file, data) = (parsed.GetRequiredValue(_file), parsed.GetRequiredValue(_data));
        if (!FormulaModel.IsOne(file)) return null;
        return Datasets.IsTable(data) && parsed.GetResult(_split) is not { Implicit: false } && parsed.GetValue(_model) is null
            ? new FormulaPredictions(parsed, json, file, data)
            : throw new CliException("A fitted formula predicts every row of a table. Give a table, without --split and --model.");
    }

    /// <summary>The file and the data where the file has trees, which answer tables alone; else null.</summary>
    private (string File, string Data)? Trees(ParseResult parsed)
    {
        if (FormulaModel.IsOne(parsed.GetRequiredValue(_file)))
            throw new CliException("A fitted formula is evaluated at the sites. Use `demofl stats validate --fitted FILE`.");
        if (!TreesFile.IsOne(parsed.GetRequiredValue(_file))) return null;
        foreach (var option in new Option[] { _split, _model }.Where(o => parsed.GetResult(o) is { Implicit: false }))
            DiagnosticSink.Report(
                ModelCodes.OptionUnusedByTrees.Of(option.Name, $"{option.Name} does not apply to boosted trees. Every row is used.")
            );
        return (parsed.GetRequiredValue(_file), parsed.GetRequiredValue(_data));
    }

    /// <summary>Only the user knows the order and the scaling of the columns on which a model without their names was trained.</summary>
    /// <remarks>A table without a header has nothing but positions, so it needs no confirmation of them.</remarks>
    private void RequireStatedInputs(ParseResult parsed, Dataset data, string spec)
    {
        if (data.Names!.AreGiven && !parsed.GetValue(_byPosition))
        {
            var names = data.Names.Features;
            string shown = TextTable.Printable(string.Join(", ", names.Take(ColumnsShown))) + (names.Count > ColumnsShown ? ", ..." : "");
            throw new CliException(
                $"The model does not store its columns' names, so they cannot be matched with the table's: {shown}. Use the run's own "
                + "model file, or put the columns into the order of training and add --by-position.");
        }

        bool isScaledUnasked = data.Unscaled is not null && data.Unscaled != data;
        if (isScaledUnasked && !Models.IsStandardized(spec))
            throw new CliException(
                "The model does not store the scaling of its columns. Scale them as in training and append ,scale=none to the table's "
                + "path. If this is the table of the training, append ,scale=standard.");
    }

    private Checkpoint LoadOnce(ParseResult parsed)
    {
        if (_last is not { } last || last.Parsed != parsed) _last = last = (parsed, Checkpoint.Load(parsed.GetRequiredValue(_file)));
        return last.Checkpoint;
    }

    /// <summary>The model with what it knows of its columns, if it does and is asked about a table.</summary>
    private TableModel? TableOf(ParseResult parsed, Checkpoint checkpoint)
    {
        if (!Datasets.IsTable(parsed.GetRequiredValue(_data))) return null;
        var metadata = checkpoint.Metadata.ToDictionary();
        if (parsed.GetValue(_model) is { } spec) metadata.TryAdd(Checkpoint.ModelKey, spec);
        return TableModel.Of(checkpoint.Layout, checkpoint.Values, metadata);
    }

    private string SpecOf(ParseResult parsed, Checkpoint checkpoint) =>
        parsed.GetValue(_model) ?? checkpoint.Metadata.GetValueOrDefault(Checkpoint.ModelKey)
        ?? throw new CliException(
            $"'{checkpoint.Path}' does not say which model it is of. Give it by --model, for example --model mlp:128.");

    private static Dataset AsTheModelWants(Dataset data, string spec, string dataSpec) =>
        !Models.IsStandardized(spec) ? data
        : data.Unscaled ?? throw new CliException(
            $"The set '{dataSpec}' has its columns scaled, which the model '{TextTable.Printable(spec)}' does itself. Leave scale=standard out.");

    private static Model ModelFor(Checkpoint checkpoint, string spec, Dataset data)
    {
        var model = Models.Parse(spec, data.Input, ClassesOf(checkpoint, data));
        return model.Layout.SameAs(checkpoint.Layout, out var difference)
            ? model
            : throw new CliException(
                $"'{checkpoint.Path}' does not fit the model '{TextTable.Printable(spec)}' on {data.Input} examples in {data.Classes} "
                + $"classes: {TextTable.Printable(difference)} (there: the file). Check --model and --data.");
    }

    // A part of a set may lack the last classes: the model's output says how many there are.
    private static int ClassesOf(Checkpoint checkpoint, Dataset data) =>
        checkpoint.Layout.Tensors[^1].Dimensions is [<= Dataset.MaxClasses and var outputs]
            ? Math.Max(outputs, data.Classes)
            : data.Classes;
}
