using System.Text;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Analytics.Studies;

/// <summary>Computes a trained model's linear predictor for rows of its own schema. Trees and networks belong to higher projects.</summary>
/// <exception cref="Learning.NoAnswerException">The file is not such a model, or its description is not the model's.</exception>
internal delegate double[] ModelRunner(ModelFile file, IEnumerable<double[]> rows, CancellationToken cancellation);

/// <summary>The model of the key fitted, as a question carries it.</summary>
/// <param name="Content">The JSON of a <see cref="FormulaModel"/>, or else the file of a trained model in Base64.</param>
/// <param name="Trained">The description of a trained model; null for a formula.</param>
internal sealed record ModelFile(string Content, TrainedModel? Trained = null)
{
    /// <summary>The largest file. Every round's request repeats it.</summary>
    public const int MaxBytes = 8 << 20;

    /// <summary>The model in words for an owner, with a digest that tells it from others.</summary>
    /// <exception cref="InvalidDataException">It is no model.</exception>
    public override string ToString()
    {
        string digest = Hash256.Of(Encoding.UTF8.GetBytes(Content)).ToString()[..12];
        if (Trained is null)
        {
            var model = FormulaModel.Parse(Content);
            return $"the fitted formula {digest}, {model.Formula}{(model.Derive is null ? "" : $" with {model.Derive}")}";
        }

        var schema = Trained.ParseSchema();
        return $"the trained model {digest}, which predicts {schema.Fields[schema.Target!.Value].Name} by any function of "
            + string.Join(", ", schema.Inputs.Select(field => schema.Fields[field].Name));
    }
}

/// <summary>The facts about trees or a network that a coordinator needs.</summary>
/// <param name="Schema">The canonical JSON of the schema that it was trained with.</param>
/// <param name="Family">gaussian, binomial or poisson.</param>
/// <param name="TakesMissing">Whether it predicts rows with missing inputs.</param>
internal sealed record TrainedModel(string Schema, string Family, bool TakesMissing)
{
    /// <exception cref="InvalidDataException">The description is invalid.</exception>
    public TableSchema ParseSchema() =>
        TableSchema.Parse(Encoding.UTF8.GetBytes(Schema)) is { Target: not null } schema && Family is "gaussian" or "binomial" or "poisson"
            ? schema
            : throw StudyState.Invalid();
}
