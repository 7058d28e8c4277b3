using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl model evaluate</c>: how well a checkpoint does on a data set.</summary>
internal static class ModelEvaluate
{
    public static Command Create()
    {
        var use = new ModelUse();
        var all = new Option<bool>("--all") { Description = "Evaluate every row of a table, even one given as csv:FILE." };
        var json = Facts.JsonOption();
        var command = new Command("evaluate", $"""
            Evaluate a model: loss, accuracy, AUC, calibration error and per-class results; for regression, RMSE, MAE and R2.
            --json adds the confusion matrix (rows: true classes; up to {Confusion.MaxMatrixClasses} classes).

            A table's path evaluates every row. csv:FILE evaluates only the table's test split, except for boosted trees.

            Examples:
              demofl model evaluate run/best.safetensors --data test.csv
              demofl model evaluate runs/server/checkpoints/round-000010.safetensors --data mnist:data/mnist
              demofl model evaluate digits.safetensors --model cnn --data mnist:data/mnist --split train --json
            """);
        use.AddTo(command);
        command.Add(all);
        command.Add(json);
        command.SetRefusingAction((parsed, ct) =>
        {
            if (use.ReadAnswers(parsed, parsed.GetValue(all), ct) is var (file, name, task, answers, warnings))
            {
                DiagnosticSink.Report(warnings);
                var named = DiagnosticJson.AddTo(new JsonObject { ["file"] = file, ["model"] = name }, warnings);
                WriteAnswers(parsed, json, named, task, answers);
                return;
            }

            var (checkpoint, model, data) = use.Read(parsed, parsed.GetValue(all));
            var facts = new JsonObject { ["file"] = checkpoint.Path, ["model"] = model.Name };
            if (model.Objective.IsRegression)
            {
                model.RequireTargets(data);
                var predictions = Evaluator.PredictOutputs(model, checkpoint.Values, data, ct, ModelUse.Threads);
                var rows = predictions.Select((prediction, i) => ((double)prediction, (double)data.TargetOf(i)));
                WriteErrors(parsed, json, facts, RegressionMetrics.Of([.. rows]));
                return;
            }

            var loss = Evaluator.Evaluate(model, checkpoint.Values, data, ct, ModelUse.Threads).Loss;
            var metrics = model.Classes <= ClassMetrics.MaxClasses
                ? ClassMetrics.Of(model, checkpoint.Values, data, ModelUse.Threads, ct)
                : null;
            var predicted = metrics?.Predicted ?? Evaluator.Predict(model, checkpoint.Values, data, ct, ModelUse.Threads);
            var confusion = Confusion.Of(data.Labels.ToArray(), predicted, model.Classes).Named(data.Names?.Classes);
            WriteClasses(parsed, json, facts, model.Objective, loss, metrics, confusion);
        });
        return command;
    }

    private static void WriteAnswers(ParseResult parsed, Option<bool> json, JsonObject facts, TableTask task, TableAnswer[] answers)
    {
        if (task.Objective.IsRegression)
        {
            WriteErrors(parsed, json, facts, RegressionMetrics.Of([.. answers.Select(a => ((double)a.Outputs.Span[0], a.Target))]));
            return;
        }

        float[] probabilities = [.. answers.SelectMany(a => a.Outputs.ToArray())];
        var metrics = new ClassMetrics(probabilities, [.. answers.Select(a => (int)a.Target)], task.Objective.Outputs);
        var confusion = Confusion.Of(metrics.Labels, metrics.Predicted, metrics.Classes).Named(task.Target.Levels);
        var loss = Array.Exists(probabilities, float.IsNaN) ? double.NaN : metrics.LogLoss();
        WriteClasses(parsed, json, facts, task.Objective, loss, metrics, confusion);
    }

    private static void WriteErrors(ParseResult parsed, Option<bool> json, JsonObject facts, RegressionMetrics metrics)
    {
        (facts["rmse"], facts["mae"], facts["r2"]) = (Known(metrics.Rmse), Known(metrics.Mae), Known(metrics.R2));
        facts["count"] = metrics.Count;
        Facts.Write(parsed, json, facts, output =>
        {
            output.WriteLine($"root mean squared error  {NumberText.Trimmed(metrics.Rmse, 6)}");
            output.WriteLine($"mean absolute error      {NumberText.Trimmed(metrics.Mae, 6)}");
            output.WriteLine($"R2                       {NumberText.Of(metrics.R2)}");
            output.WriteLine($"count                    {metrics.Count}");
        });
    }

    private static void WriteClasses(ParseResult parsed, Option<bool> json, JsonObject facts,
        Objective objective, double loss, ClassMetrics? metrics, Confusion confusion)
    {
        double? weighted = null, auc = Known(metrics?.Auc), calibration = Known(metrics?.CalibrationError);
        if (metrics is not null && !objective.ClassWeights.IsDefaultOrEmpty && double.IsFinite(loss))
            (loss, weighted) = (metrics.LogLoss(), Known(metrics.LogLoss(objective.ClassWeights)));
        (facts["loss"], facts["weightedLoss"], facts["accuracy"]) = (Known(loss), weighted, confusion.Accuracy);
        (facts["count"], facts["auc"], facts["calibrationError"]) = (confusion.Count, auc, calibration);
        (facts["classes"], facts["confusion"]) = (confusion.ClassesJson(), confusion.MatrixJson());
        Facts.Write(parsed, json, facts, output =>
        {
            var beside = weighted is { } known ? $" ({NumberText.Of(known)} with the class weights)" : "";
            output.WriteLine($"loss      {NumberText.Of(loss)}{beside}");
            output.WriteLine($"accuracy  {NumberText.Percent(confusion.Accuracy)}");
            output.WriteLine($"count     {confusion.Count}");
            if (auc is { } area) output.WriteLine($"AUC       {NumberText.Of(area)}");
            if (calibration is { } error) output.WriteLine($"calibration error  {NumberText.Of(error)}");
            output.WriteLine();
            confusion.Table().Write(output);
        });
    }

    private static double? Known(double? value) => value is { } known && double.IsFinite(known) ? known : null;
}
