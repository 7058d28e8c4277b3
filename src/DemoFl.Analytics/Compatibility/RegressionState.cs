using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Analytics.Studies;
using DemoFl.Privacy;

namespace DemoFl.Learning;

/// <summary>The stages of a regression query.</summary>
internal enum RegressionStage
{
    /// <summary>Noisy counts of complete rows, in total and per category.</summary>
    Sizes,

    /// <summary>The exact row count, and the sum and sum of squares of each numeric column.</summary>
    Scales,

    /// <summary>A Newton iteration: X'WX, X'(y - μ) and the deviance at the current coefficients.</summary>
    Steps,

    /// <summary>The query has finished.</summary>
    Done,
}

/// <summary>A regression query of releases 2 and 3, and its results so far. Stored and sent as JSON.</summary>
/// <param name="Schema">The columns, as <see cref="Tables.TableSchema.ToJson"/> writes them.</param>
/// <param name="Inputs">The predictors' field indices.</param>
/// <param name="Family">The distribution family.</param>
/// <param name="Least">The minimum row count m.</param>
internal sealed record RegressionState(string Schema, int[] Inputs, RegressionFamily Family, int Least)
{
    public RegressionStage Stage { get; init; }

    /// <summary>The protection level; null for the rounds of release 2, and before a query without a named level has begun.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ProtectionLevel? Level { get; init; }

    /// <summary>Whether the rows are now chosen, and a second dry run must precede the first exact sum.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NeedsCheck { get; init; }

    /// <summary>Ids of the parties that answered the first round. All later rounds use exactly these.</summary>
    public string[] Parties { get; init; } = [];

    /// <summary>This member and the next four are those of <see cref="Screening"/>.</summary>
    public long[] Sizes { get; init; } = [];
    public bool IsRecount { get; init; }
    public bool AreNearlyAllUsed { get; init; }
    public int[][] Barred { get; init; } = [];
    public long BarredRows { get; init; }

    /// <summary>Answers to <see cref="RegressionStage.Scales"/>.</summary>
    public long[] Scales { get; init; } = [];

    /// <summary>The number of completed iterations.</summary>
    public int Steps { get; init; }

    /// <summary>The standardised coefficients, intercept first: the next iterate, or the result.</summary>
    public double[] Coefficients { get; init; } = [];

    /// <summary>The last coefficients that reduced the deviance; empty before the first iteration.</summary>
    public double[] Before { get; init; } = [];

    /// <summary>The deviance at those coefficients.</summary>
    public double Deviance { get; init; }

    /// <summary>The deviance of the intercept-only model.</summary>
    public double NullDeviance { get; init; }

    /// <summary>The inverse of X'WX at convergence, by rows.</summary>
    public double[][] Covariance { get; init; } = [];

    /// <summary>The reason why the fit failed or was refused; otherwise null.</summary>
    public string? Refusal { get; init; }

    /// <exception cref="InvalidDataException">The content is not a regression query.</exception>
    public static RegressionState In(ReadOnlyMemory<byte> content)
    {
        try
        {
            var state = JsonSerializer.Deserialize(content.Span, RegressionStateJson.Default.RegressionState);
            return state is not null && state.IsValid() ? state : throw RegressionPlan.Invalid();
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("The regression query is invalid.", e);
        }
    }

    /// <summary>The first state of a question, without a level.</summary>
    public static RegressionState Of(StudyQuestion question) =>
        new(
            question.Schema,
            Array.ConvertAll(question.Inputs!.Split(','), int.Parse),
            Enum.Parse<RegressionFamily>(question.Family!, ignoreCase: true),
            question.MinRows
        );

    public StudyQuestion ToQuestion() =>
        new(TargetRegression.Name, Schema, Level != ProtectionLevel.Audited, Least)
        {
            Inputs = string.Join(',', Inputs),
            Family = $"{Family}".ToLowerInvariant(),
        };

    public Screening ToScreening() =>
        new(
            Declarations.Find(QueryLevels.SubjectOf(RegressionRun.Subject, Level))?.Protection ?? throw RegressionPlan.Invalid(),
            Parties.Length
        )
        {
            Counts = Stage == RegressionStage.Sizes ? [] : Sizes,
            IsRecount = IsRecount,
            AreNearlyAllUsed = AreNearlyAllUsed,
            Barred = Barred,
            BarredRows = BarredRows,
        };

    public RegressionState With(Screening screening) =>
        this with
        {
            Stage = screening.Counts is [] ? RegressionStage.Sizes : RegressionStage.Scales,
            Sizes = screening.Counts,
            IsRecount = screening.IsRecount,
            AreNearlyAllUsed = screening.AreNearlyAllUsed,
            Barred = screening.Barred,
            BarredRows = screening.BarredRows,
        };

    public RegressionState Refused(string reason) => this with { Stage = RegressionStage.Done, Refusal = reason };

    public bool AwaitsDryRun() => Parties is [] || NeedsCheck;

    public SubjectState ToState() => new(JsonSerializer.SerializeToUtf8Bytes(this, RegressionStateJson.Default.RegressionState));

    /// <summary>JSON can put null into any member, and any number into an enum.</summary>
    private bool IsValid()
    {
        object?[] required = [Schema, Inputs, Parties, Sizes, Barred, Scales, Coefficients, Before, Covariance];
        return Array.TrueForAll(required, member => member is not null) && Least > 0 && Enum.IsDefined(Stage);
    }
}

/// <summary>JSON serialisation of the regression state.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(RegressionState))]
internal sealed partial class RegressionStateJson : JsonSerializerContext;
