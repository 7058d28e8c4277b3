using DemoFl.Learning;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The outcome that a score is compared with.</summary>
/// <param name="Family">See <see cref="FormulaModel.Family"/>.</param>
/// <param name="Value">The number, or the event's indicator.</param>
internal sealed record ValidatedOutcome(string Family, RowExpression Value)
{
    /// <summary>The survival times; null for any other outcome. Their event is <see cref="Value"/>.</summary>
    public SurvivalOutcome? Times { get; init; }

    /// <summary>The groups within which survival times are compared.</summary>
    public SiteStrata Strata { get; init; } = new([]);

    public bool IsBinary => Family == "binomial";

    public bool HasEvents => IsBinary || Times is not null;

    public string Event => BinaryOutcome.EventOf(Value);

    /// <summary>The family of an outcome that is no survival time.</summary>
    public RegressionFamily Regression => Enum.Parse<RegressionFamily>(Family, ignoreCase: true);

    public IEnumerable<RowExpression> Variables => [.. Times?.Variables ?? [Value], .. Strata.Keys];

    /// <summary>Binds the key outcome.</summary>
    /// <param name="scope">The question's columns.</param>
    /// <param name="text">A column, an expression, or <c>Surv(time, event)</c>.</param>
    /// <param name="family">The family; auto or null to go by the outcome's type.</param>
    /// <exception cref="ExpressionException">The outcome is malformed, or not of that family.</exception>
    public static ValidatedOutcome Of(ExpressionScope scope, string text, string? family)
    {
        var times =
            !scope.Has(text) && ExpressionParser.Parse(text) is var syntax && (syntax.IsCall("Surv") || family == FormulaModel.Cox)
                ? SurvivalOutcome.Of(scope, syntax)
                : null;
        if (family is not (null or "auto") && times is null == (family == FormulaModel.Cox))
        {
            throw new ExpressionException(
                text,
                $"the outcome of the family {family} must {(times is null ? "" : "not ")}be Surv(time, event)"
            );
        }

        return times is null ? Of(scope.Bind(text), family) : new ValidatedOutcome(FormulaModel.Cox, times.Event) { Times = times };
    }

    /// <summary>An outcome that is no survival time.</summary>
    /// <exception cref="ExpressionException">It is not of that family.</exception>
    public static ValidatedOutcome Of(RowExpression outcome, string? family)
    {
        if (GlmVariant.Find(family) is { IsPlain: false } variant)
        {
            throw new ExpressionException(variant.Name, $"a validation takes the family {GlmVariant.Of(variant.Family).Name} in its place");
        }

        var (chosen, value) = GlmAnalysis.ChooseFamily(outcome, family);
        return new ValidatedOutcome($"{chosen}".ToLowerInvariant(), value);
    }

    /// <summary>The family whose predictions a fitted formula makes.</summary>
    /// <exception cref="ExpressionException">They are of none.</exception>
    public static string FamilyOf(FormulaModel model) =>
        GlmVariant.Find(model.Family) switch
        {
            null => model.Family,
            var variant when variant != GlmVariant.LogBinomial => GlmVariant.Of(variant.Family).Name,
            _ => throw new ExpressionException(
                model.Formula,
                "a log-binomial model can predict risks above 1; write its prediction as a score, within pmin(..., 1)"
            ),
        };

    /// <summary>The outcome with another coding of its value or event.</summary>
    public ValidatedOutcome With(RowExpression value) =>
        this with
        {
            Value = value,
            Times = Times is null ? null : Times with { Event = value },
        };

    /// <inheritdoc cref="BinaryOutcome.Oriented" path="/summary"/>
    public ValidatedOutcome Oriented(Study study) => With(BinaryOutcome.Oriented(study, Value, followsWords: Times is not null));

    /// <summary>A site's values.</summary>
    /// <exception cref="NoAnswerException">They are not of the family.</exception>
    public double[] ValuesOf(StudyRows rows)
    {
        if (HasEvents)
        {
            return BinaryOutcome.ValuesOf(rows, Value);
        }

        GlmRows.RequireValid(Regression, Value.Name, rows[Value]);
        return rows[Value];
    }

    /// <summary>The cells of groups that must be large enough: rows with and without the event, or else all and varying ones.</summary>
    public Tabulation[] CellsOf(Tabulation groups) =>
        HasEvents
            ? [groups.Where(Value, "no event", y => y == 0), groups.Where(Value, "event", y => y != 0)]
            : [groups, groups.Varying(Value)];

    /// <summary>The events at all sites; null for a numeric outcome.</summary>
    /// <exception cref="StudyRefusal">The outcome differs in too few rows.</exception>
    public async Task<long?> CountEventsAsync(Study study)
    {
        if (Times is not null)
        {
            long? events = (await Times.CountEventsAsync(study, Tabulation.Of()))[0];
            if (Strata is not { Factors: [], Centre: null })
            {
                await Strata.CountAsync(study, width: 1, rows => stratum => Array.Exists(stratum, row => rows[Value][row] != 0));
            }
            else if (await AreEventsAtOneSiteAsync(study))
            {
                throw new StudyRefusal(
                    "all events are at one site, whose own figures the answer would show; add sites or widen the filter"
                );
            }

            await study.InformingSites.CountEventsAsync("C-index", Times);
            return events;
        }

        var cells = CellsOf(Tabulation.Of());
        if ((await study.Cells.HaveEnoughAsync(cells)).Contains(false))
        {
            throw new StudyRefusal($"too few rows differ from the rest in '{Value.Name}' ({study.SmallCells.Minimum}); widen the filter");
        }

        return IsBinary ? (long)(await study.Sums.SumAsync(1, rows => [ValuesOf(rows).Sum()]))[0] : null;
    }

    /// <summary>Survival times are compared within sites, so a site without events adds nothing to the measures.</summary>
    private async Task<bool> AreEventsAtOneSiteAsync(Study study)
    {
        var round = new StudyRound.Counts(1, IsExact: true, rows => [HasEvent(rows) ? 1 : 0])
        {
            Redact = sites => [sites[0] < Math.Min(2, study.State.Parties.Length) ? 1 : 0],
        };
        return await study.Sums.AskAsync(round) is [1];

        bool HasEvent(StudyRows rows) => Array.Exists(rows[Value], happened => happened != 0);
    }
}
