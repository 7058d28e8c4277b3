using DemoFl.Analytics.Studies;
using DemoFl.Learning;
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

        try
        {
            if (FormulaModel.IsOne(path))
            {
                return new ModelFile(new FormulaPredictor(FormulaModel.Parse(File.ReadAllText(path))).Model.ToJson());
            }

            byte[] content = File.ReadAllBytes(path);
            return new ModelFile(Convert.ToBase64String(content), Describe(Open(content).Task));
        }
        catch (Exception e) when (e is InvalidDataException or FormatException)
        {
            throw new SettingsException(
                TextTable.Printable($"fitted: {path} cannot be validated. {e.Message} Name a result-model.json, model.json or safetensors file.")
            );
        }
    }

    /// <inheritdoc cref="ModelRunner"/>
    public static double[] Run(ModelFile file, IEnumerable<double[]> rows, CancellationToken cancellation)
    {
        ITableModel model;
        try
        {
            model = Open(Convert.FromBase64String(file.Content));
        }
        catch (FormatException e)
        {
            throw new InvalidDataException("The question's model is malformed.", e);
        }

        // The owner was shown the description, and the columns were read by it.
        var described = Describe(model.Task);
        var family = described == file.Trained
            ? Enum.Parse<RegressionFamily>(described.Family, ignoreCase: true)
            : throw new InvalidDataException("The question's model is not the one that it describes.");
        var outputs = model is BoostedTrees trees ? trees.Predict(rows, cancellation) : ((TableModel)model).Predict(rows, cancellation);

        // The smaller of two probabilities has the more digits.
        return
        [
            .. outputs.Select(output =>
                output.Span is [var no, var yes] && no < yes ? -PublishedScore.LinkOf(family, no) : PublishedScore.LinkOf(family, output.Span[^1])
            ),
        ];
    }

    private static ITableModel Open(byte[] content)
    {
        if (TreesFile.IsOne(content))
        {
            return TreesFile.Read(content);
        }

        using var stream = new MemoryStream(content);
        var (layout, values, metadata) = Safetensors.Read(stream);
        return TableModel.Of(layout, values, metadata) ?? throw new InvalidDataException("It does not say which columns it was trained on.");
    }

    private static TrainedModel Describe(TableTask task) =>
        new(
            task.Schema.ToJson(),
            task.Objective switch
            {
                { Loss: LossKind.Poisson } => "poisson",
                { IsRegression: true } => "gaussian",
                { Outputs: 2 } => "binomial",
                _ => throw new InvalidDataException($"It predicts {task.Objective.Outputs} classes, and not two."),
            },
            task.IsAgreed
        );
}
