using DemoFl.Learning;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Evaluations;

/// <summary>A sum that an evaluation is waiting for.</summary>
/// <param name="Words">The length of an answer, without the digest that ends it.</param>
/// <param name="Answer">A site's words, from its result for each model.</param>
/// <param name="Take">The state after the sum.</param>
internal sealed record PooledRound(int Words, Func<SiteResult[], IEnumerable<long>> Answer, Func<long[], EvaluationState> Take);

/// <summary>
/// Derives the next pooled round from a state after the roll call. Coordinator and parties both do so. All models and classes share each
/// round, so their number does not add rounds.
/// </summary>
internal sealed class PooledEvaluation
{
    /// <summary>Exact sums hold no larger value.</summary>
    private const double Largest = 1e30;

    private PooledEvaluation(EvaluationState state, string? refusal, ClassCurve[] curves)
    {
        State = state;
        Refusal = refusal;
        Curves = curves;
        Next = Refusal is null ? NextRound() : null;
    }

    public EvaluationState State { get; }

    public EvaluationRequest Request => State.Request;

    /// <summary>The reason why the job has no result, or null.</summary>
    public string? Refusal { get; }

    /// <summary>Null once the pooled result is complete or refused.</summary>
    public PooledRound? Next { get; }

    /// <summary>By model and class.</summary>
    public ClassCurve[] Curves { get; }

    /// <summary>Checks the counts of contributors, and replays each curve.</summary>
    public static PooledEvaluation Replay(EvaluationState state)
    {
        string? refusal = state.HasChanged
            ? "a site's examples or scores changed when its node was restarted, so the sums do not belong together; run the job again"
            : state.Census.Select((census, model) => ObjectionTo(state, census, model)).FirstOrDefault(objection => objection is not null);
        if (refusal is not null || !state.Request.HasCurves || state.Totals is [])
        {
            return new PooledEvaluation(state, refusal, curves: []);
        }

        var classes = state.Census.SelectMany((census, model) => ExampleScores.CurvesOf(census.Classes).Select(label => (model, label)));
        var curves = classes.Select((curve, i) => ClassCurve.Of(state, curve.model, curve.label, state.Curves.ElementAtOrDefault(i)));
        return new PooledEvaluation(state, refusal: null, [.. curves]);
    }

    /// <summary>The longest answer, with its digest.</summary>
    public static int LongestAnswer(EvaluationRequest request)
    {
        int ofModel = request.HasCurves ? ExampleScores.MaxClasses * CurveAnalysis.MaxWords : TotalWords(request);
        return (request.Models.Length * ofModel) + 1;
    }

    public string ClassName(int model, int label) =>
        Request.Classes.Length == State.Census[model].Classes ? Request.Classes[label] : $"{label}";

    /// <summary>The name of a measure, with its class if the model has more than one curve.</summary>
    public string NameOf(string measure, ClassCurve curve) =>
        State.Census[curve.Model].Classes == 2 ? measure : $"{measure} of class {ClassName(curve.Model, curve.Label)}";

    /// <summary>The name of a measure, with its model if there are several.</summary>
    public string NameOf(string measure, int model) => Request.Models is [_] ? measure : $"{Request.Models[model].Name}: {measure}";

    private static int TotalWords(EvaluationRequest request) => 2 * ExactSum.Words * request.FigureNames.Length;

    private static long[] WordsOf(double value)
    {
        if (Math.Abs(value) > Largest)
        {
            throw new NoAnswerException("a loss or a metric is too large to sum; check the model, and the scale of its data");
        }

        var sum = default(ExactSum);
        var words = new long[ExactSum.Words];
        sum.Add(value);
        sum.Write(words);
        return words;
    }

    private static IEnumerable<long[]> Split(long[] sum, IEnumerable<int> lengths)
    {
        int start = 0;
        foreach (int length in lengths)
        {
            yield return sum[start..(start + length)];
            start += length;
        }
    }

    private static string? ObjectionTo(EvaluationState state, ModelCensus census, int model)
    {
        var request = state.Request;
        if (census.Sites[0] < state.MinSites)
        {
            return $"{census.Sites[0]} of the {state.Parties.Length} sites have validation examples, and {state.MinSites} (k-min) are "
                + "needed to hide a site's own figures; give more trainers validation data";
        }

        if (!census.IsShown[0])
        {
            return $"the sites have fewer than {request.MinRows} validation examples together (min-rows); add sites or examples";
        }

        if (census.InUnstatedUnit > 0 && Array.Exists(state.Census, any => any.InPercent > 0))
        {
            return $"some sites report the accuracy in percent, and {census.InUnstatedUnit} a value of at most 1, which may be a fraction; "
                + "let all trainers report a fraction from 0 to 1";
        }

        return request.HasCurves && census.Classes is < 2 or > ExampleScores.MaxClasses
            ? $"the sites' scores for '{request.Models[model].Name}' have different numbers of classes; let every trainer score all classes"
            : null;
    }

    private PooledRound? NextRound()
    {
        if (State.Census is [])
        {
            return CensusRound();
        }

        if (State.Totals is [])
        {
            return TotalsRound();
        }

        if (Array.Exists(Curves, curve => curve.Replay.Next is not null))
        {
            return CurvesRound();
        }

        return Request.HasCurves && State.Confusion is [] ? ConfusionRound() : null;
    }

    private PooledRound CensusRound()
    {
        int length = ModelCensus.LengthOf(Request);
        return new PooledRound(length * Request.Models.Length, Answer, Take);

        IEnumerable<long> Answer(SiteResult[] results) => results.SelectMany(result => ModelCensus.Of(result, State));

        EvaluationState Take(long[] sum)
        {
            var byModel = sum.Chunk(length).Select(words => ModelCensus.Read(words, State));
            return State with { Census = [.. byModel] };
        }
    }

    private PooledRound TotalsRound()
    {
        return new PooledRound(TotalWords(Request) * Request.Models.Length, results => results.SelectMany(Answer), Take);

        IEnumerable<long> Answer(SiteResult result, int model)
        {
            var shown = result.Figures.Zip(State.Census[model].IsShown, (figure, isShown) =>
                isShown && figure.Count > 0 ? figure : default
            );
            return shown.SelectMany(figure => WordsOf(figure.Sum).Concat(WordsOf(figure.Count)));
        }

        EvaluationState Take(long[] sum)
        {
            var values = sum.Chunk(ExactSum.Words).Select(words => ExactSum.Ratio(ExactSum.Read(words), ExactSum.Whole(1)));
            var figures = values.Chunk(2).Select(pair => new Ratio(pair[0], pair[1]));
            return State with { Totals = [.. figures.Chunk(Request.FigureNames.Length)] };
        }
    }

    private PooledRound CurvesRound()
    {
        int[] lengths = Array.ConvertAll(Curves, curve => curve.Replay.Next?.Words ?? 0);
        return new PooledRound(lengths.Sum(), Answer, Take);

        IEnumerable<long> Answer(SiteResult[] results) => Curves.SelectMany(curve => curve.Answer(results[curve.Model].Scores));

        EvaluationState Take(long[] sum)
        {
            var byCurve = Curves.Zip(Split(sum, lengths), (curve, words) => curve.SumsAfter(words));
            return State with { Curves = [.. byCurve] };
        }
    }

    private PooledRound ConfusionRound()
    {
        int[] lengths = Array.ConvertAll(State.Census, census => census.Classes * census.Classes);
        return new PooledRound(lengths.Sum(), results => results.SelectMany(Answer), Take);

        IEnumerable<long> Answer(SiteResult result, int model) => result.Scores?.Confusion() ?? new long[lengths[model]];

        EvaluationState Take(long[] sum) => State with { Confusion = [.. Split(sum, lengths).Select(Redacted)] };

        ConfusionMatrix Redacted(long[] cells, int model)
        {
            int classes = State.Census[model].Classes;
            var groups = classes == 2 ? Curves.Single(curve => curve.Model == model).Groups : null;
            return ConfusionMatrix.Of([.. cells.Chunk(classes)], Request.MinRows, groups);
        }
    }
}
