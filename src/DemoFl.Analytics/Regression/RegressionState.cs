using System.Text.Json;
using System.Text.Json.Serialization;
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

/// <summary>A regression query and its results so far. Stored and sent as JSON.</summary>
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

    /// <summary>Answers to <see cref="RegressionStage.Sizes"/>.</summary>
    public long[] Sizes { get; init; } = [];

    /// <summary>
    /// Whether rows are being recounted, after the first count changed the row selection or the required disclosure-log entries.
    /// </summary>
    public bool IsRecount { get; init; }

    /// <summary>
    /// Whether fewer than m rows, possibly none, are unused. Differencing against sums over all rows would expose them, so the disclosure
    /// logs must record this.
    /// </summary>
    public bool AreNearlyAllUsed { get; init; }

    /// <summary>The excluded categories of each input; empty if there are none.</summary>
    public int[][] Barred { get; init; } = [];

    /// <summary>The approximate number of rows in excluded categories.</summary>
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
            return
                JsonSerializer.Deserialize(content.Span, RegressionStateJson.Default.RegressionState)
                    is {
                        Schema: not null,
                        Inputs: not null,
                        Least: > 0,
                        Parties: not null,
                        Sizes: not null,
                        Barred: not null,
                        Scales: not null,
                        Coefficients: not null,
                        Before: not null,
                        Covariance: not null
                    } state
                && Enum.IsDefined(state.Family)
                && Enum.IsDefined(state.Stage)
                ? state
                : throw new InvalidDataException("The regression query is invalid.");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("The regression query is invalid.", e);
        }
    }

    public SubjectState ToState() => new(JsonSerializer.SerializeToUtf8Bytes(this, RegressionStateJson.Default.RegressionState));
}

/// <summary>JSON serialisation of the regression state.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(RegressionState))]
internal sealed partial class RegressionStateJson : JsonSerializerContext;
