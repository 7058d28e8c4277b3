using DemoFl.Learning;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The binomial outcome <c>cbind(events, others)</c>. As in R's <c>glm</c>, the model is that of the proportion, weighted by the total.
/// Both are expressions, because the linear test recomputes the weights of earlier questions from their texts.
/// </summary>
/// <param name="Counts">The events, and the trials without one.</param>
/// <param name="Total">The trials.</param>
/// <param name="Proportion">The share of events; missing in a row without trials.</param>
internal sealed record Trials(RowExpression[] Counts, RowExpression Total, RowExpression Proportion)
{
    /// <summary>Null for any other outcome.</summary>
    /// <exception cref="ExpressionException">The call does not have two numbers.</exception>
    public static Trials? Of(ExpressionScope scope, Syntax response)
    {
        if (!response.IsCall("cbind"))
        {
            return null;
        }

        // A name in cbind only labels its column.
        var parts = Array.ConvertAll(response.Operands, part => part.Kind == SyntaxKind.Argument ? part.Operands[0] : part);
        if (parts is not [var events, var others])
        {
            throw response.Error("write two counts, as in cbind(events, trials - events)");
        }

        var counts = Array.ConvertAll(parts, part => scope.Bind(part).RequireNumber());
        var total = Syntax.Binary(events, "+", others);
        var proportion = scope.Bind(Syntax.Binary(events, "/", total)) with { Name = response.Source };
        return new Trials(counts, scope.Bind(total), proportion);
    }

    /// <summary>Each row's case weight times its trials.</summary>
    /// <exception cref="NoAnswerException">A count is negative, or no integer.</exception>
    public double[] WeightsOf(StudyRows rows, double[] caseWeights) => rows.Prepared<double[]>("trials", [caseWeights], () =>
        {
            foreach (var count in Counts.Where(count => !Array.TrueForAll(rows[count], IsCount)))
            {
                throw new NoAnswerException(
                    $"'{count.Name}' has negative or fractional values, and cbind needs the counts of events and of the other trials"
                );
            }

            return [.. caseWeights.Zip(rows[Total], (weight, trials) => weight * trials)];
        });

    /// <summary>R allows the same rounding error.</summary>
    private static bool IsCount(double value) => value >= 0 && Math.Abs(value - Math.Round(value)) <= 0.001;
}
