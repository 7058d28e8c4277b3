using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A fitted formula as a file: all that a prediction needs, and nothing that stays at a site.</summary>
/// <param name="Version">The file's format. It comes first, and tells the file from other JSON.</param>
/// <param name="Family">The name of a <see cref="GlmVariant"/>, or <see cref="Cox"/>.</param>
/// <param name="Formula">The formula as the analyst wrote it.</param>
/// <param name="Coefficients">One per column of the design.</param>
/// <param name="Variables">One per variable of the formula's terms.</param>
/// <param name="Outcome">The outcome, or the event of survival times.</param>
/// <param name="Schema">The schema's canonical JSON.</param>
internal sealed record FormulaModel(
    [property: JsonPropertyName(FormulaModel.Marker)] int Version,
    string Family,
    string Formula,
    ModelCoefficient[] Coefficients,
    VariableCoding[] Variables,
    VariableCoding Outcome,
    string Schema
)
{
    public const string Cox = "cox";

    private const string Marker = "formulaModel";
    private const int Current = 1;

    public string? Derive { get; init; }

    /// <summary>The filter of the fit, or null.</summary>
    public string? Where { get; init; }

    /// <summary>The competing events of a Fine-Gray model, or null.</summary>
    public string? Competing { get; init; }

    /// <summary>Of the coefficients, with zeros for an undefined one; null if it is withheld.</summary>
    public double[][]? Covariance { get; init; }

    public static FormulaModel Of(FittedModel model, StudyQuestion question, Coefficient[] coefficients, double[][]? covariance)
    {
        var stored = Array.ConvertAll(coefficients, c => new ModelCoefficient(c.Name, double.IsFinite(c.Value) ? c.Value : null));
        var variables = Array.ConvertAll(model.Design.Variables, VariableCoding.Of);
        var outcome = VariableCoding.Of(model.Outcome);
        return new FormulaModel(Current, model.Family, question.Formula!, stored, variables, outcome, question.Schema)
        {
            Derive = question.Derive,
            Where = question.Where,
            Competing = question.Competing,
            Covariance = covariance?.Select(row => Array.ConvertAll(row, value => double.IsFinite(value) ? value : 0)).ToArray(),
        };
    }

    /// <summary>Whether a file begins like such a model; false if there is none.</summary>
    public static bool IsOne(string path)
    {
        if (!File.Exists(path))
        {
            return false;
        }

        using var file = File.OpenText(path);
        char[] start = new char[64];
        return start.AsSpan(0, file.ReadBlock(start)).TrimStart("{ \t\r\n").StartsWith($"\"{Marker}\"", StringComparison.Ordinal);
    }

    /// <exception cref="InvalidDataException">The text is not such a model.</exception>
    public static FormulaModel Parse(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, FormulaJson.Default.FormulaModel) is { Version: Current } model
                ? model
                : throw Invalid();
        }
        catch (JsonException e)
        {
            throw Invalid(e);
        }
    }

    public static InvalidDataException Invalid(Exception? cause = null) =>
        new("The fitted formula is damaged, or has a later format version. Use the file as the run wrote it.", cause);

    public string ToJson() => JsonSerializer.Serialize(this, FormulaJson.Default.FormulaModel);
}

/// <summary>A coefficient; without a value if it is undefined, and then it counts as 0.</summary>
internal sealed record ModelCoefficient(string Term, double? Value = null);

/// <summary>What the fit has made of a variable's values.</summary>
/// <param name="Name">The variable, for people.</param>
/// <param name="Categories">The categories after merging, the reference first; null if they are the schema's.</param>
/// <param name="Codes">The index in <paramref name="Categories"/> of each original category, or -1 if it had no rows.</param>
/// <param name="Center">The mean that <c>scale</c> subtracts.</param>
/// <param name="Scale">The standard deviation that it divides by.</param>
internal sealed record VariableCoding(
    string Name,
    string[]? Categories = null,
    int[]? Codes = null,
    double? Center = null,
    double? Scale = null
)
{
    public static VariableCoding Of(RowExpression variable) =>
        new(
            variable.Name,
            variable.Codes is null ? null : [.. variable.Levels],
            variable.Codes,
            variable.Scaling?.Center,
            variable.Scaling?.Scale
        );

    /// <summary>Does the same to the variable as the formula binds it.</summary>
    /// <exception cref="InvalidDataException">The coding is that of another variable.</exception>
    public RowExpression Apply(RowExpression variable)
    {
        if (Codes is null)
        {
            return Center is { } center && Scale is { } scale ? ScaledVariables.Standardised(variable, center, scale) : variable;
        }

        if (Categories is null or [] || Codes.Length != variable.Levels.Length || Codes.Any(code => code >= Categories.Length))
        {
            throw FormulaModel.Invalid();
        }

        return RareCategories.Recode(variable, level => Codes[level], Categories);
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    WriteIndented = true,
    NewLine = "\n",
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(FormulaModel))]
internal sealed partial class FormulaJson : JsonSerializerContext;
