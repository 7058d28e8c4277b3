using DemoFl.Analytics;
using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Reporting;
using DemoFl.Trees;

namespace DemoFl.Jobs;

/// <summary>The file of the key <c>fitted</c>: read for a question, and run at a site.</summary>
internal static class FittedFile
{
    /// <exception cref="SettingsException">The file is missing, too large, or no model that can be validated.</exception>
    public static ModelFile Read(string path)
    {
        if (!File.Exists(path) || new FileInfo(path).Length > ModelFile.MaxBytes)
        {
            throw new SettingsException(
                $"fitted: {TextTable.Printable(path)} is not a file of at most {ModelFile.MaxBytes >> 20} MiB. Name a finished job's model."
            );
        }

        if (FormulaModel.IsOne(path))
        {
            return new ModelFile(new FormulaPredictor(FormulaModel.Parse(File.ReadAllText(path))).Model.ToJson());
        }

        string content = Convert.ToBase64String(File.ReadAllBytes(path));
        return Describe(Open(content)?.Task) is { } trained
            ? new ModelFile(content, trained)
            : throw new SettingsException(
                $"fitted: {TextTable.Printable(path)} is neither a fitted formula nor a model with a schema that predicts two classes or a "
                    + "number. Name a result-model.json, model.json or safetensors file."
            );
    }

    /// <inheritdoc cref="ModelRunner"/>
    public static double[] Run(ModelFile file, IEnumerable<double[]> rows, CancellationToken cancellation)
    {
        // The owner was shown the description, and the columns were read by it.
        if (Open(file.Content) is not { } model || Describe(model.Task) is not { } described || described != file.Trained)
        {
            throw new NoAnswerException("the question's model is not the one that it describes");
        }

        var family = Enum.Parse<RegressionFamily>(described.Family, ignoreCase: true);
        var outputs = model is BoostedTrees trees ? trees.Predict(rows, cancellation) : ((TableModel)model).Predict(rows, cancellation);

        return [.. outputs.Select(output => LinearPredictorOf(family, output.Span))];
    }

    private static double LinearPredictorOf(RegressionFamily family, ReadOnlySpan<float> output)
    {
        // The smaller of two probabilities has the more digits.
        if (output is [var no, var yes] && no < yes)
        {
            return -PublishedScore.LinkOf(family, no);
        }

        return PublishedScore.LinkOf(family, output[^1]);
    }

    /// <summary>Null for anything but trees or a network with a schema.</summary>
    private static ITableModel? Open(string base64)
    {
        try
        {
            byte[] content = Convert.FromBase64String(base64);
            if (TreesFile.IsOne(content))
            {
                return TreesFile.Read(content);
            }

            using var stream = new MemoryStream(content);
            var (layout, values, metadata) = Safetensors.Read(stream);
            return TableModel.Of(layout, values, metadata);
        }
        catch (Exception e) when (e is InvalidDataException or FormatException)
        {
            return null;
        }
    }

    /// <summary>Null without a task, and for more than two classes.</summary>
    private static TrainedModel? Describe(TableTask? task)
    {
        string? family = task?.Objective switch
        {
            { Loss: LossKind.Poisson } => "poisson",
            { IsRegression: true } => "gaussian",
            { Outputs: 2 } => "binomial",
            _ => null,
        };
        return family is null ? null : new TrainedModel(task!.Schema.ToJson(), family, task.IsAgreed);
    }
}
