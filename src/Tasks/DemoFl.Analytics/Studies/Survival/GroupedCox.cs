namespace DemoFl.Analytics.Studies;

/// <summary>
/// The sums of <see cref="EfronLikelihood"/> for a model whose only term is the group, from exact curves alone. All rows of a group that
/// leave at one time in the same way have the same residual, so their weights and squared weights suffice.
/// </summary>
/// <param name="curves">Each group's curve on the same grid, the reference first.</param>
/// <param name="points">The number of points to use. Rows that are at risk after them are censored.</param>
internal sealed class GroupedCox(SurvivalCurve[] curves, int points)
{
    private readonly int _width = curves.Length - 1;

    public LikelihoodSums SumsAt(double[] coefficients)
    {
        var sums = new LikelihoodSums(_width);
        double[] expected = new double[_width];
        foreach (var (time, atRisk) in RiskSets())
        {
            VisitTies(time, atRisk, coefficients, tie =>
            {
                sums.Deviance += 2 * tie.Weight * Math.Log(tie.Risk);
                sums.AddOuter(-tie.Weight, tie.Shares);
                LikelihoodSums.AddTo(expected, tie.Weight, tie.Shares);
            });
        }

        for (int i = 0; i < _width; i++)
        {
            double observed = Enumerable.Range(0, points).Sum(time => EventWeight(i + 1, time));
            sums.Deviance -= 2 * observed * coefficients[i];
            sums.Score[i] = observed - expected[i];
            sums.AddOuter(expected[i], [.. expected.Select((_, other) => other == i ? 1.0 : 0)]);
        }

        return sums;
    }

    /// <summary>The sum of the outer products of the rows' weighted score residuals.</summary>
    public double[][] ResidualProducts(double[] coefficients)
    {
        var products = new LikelihoodSums(_width);
        double[] risks = [1, .. coefficients.Select(Math.Exp)];
        double[][] ofSurvivor = Array.ConvertAll(curves, _ => new double[_width]);
        foreach (var (time, atRisk) in RiskSets())
        {
            double[][] ofEvent = Array.ConvertAll(ofSurvivor, residual => residual.ToArray());
            VisitTies(time, atRisk, coefficients, tie =>
            {
                for (int group = 0; group < curves.Length; group++)
                {
                    double hazard = risks[group] * tie.Weight / tie.Risk;
                    for (int i = 0; i < _width; i++)
                    {
                        double centred = (group == i + 1 ? 1 : 0) - tie.Shares[i];
                        ofSurvivor[group][i] -= hazard * centred;
                        ofEvent[group][i] += ((1.0 / tie.Count) - ((1 - tie.Gone) * hazard)) * centred;
                    }
                }
            });
            foreach (var (group, curve) in curves.Index())
            {
                products.AddOuter(curve.Weights[time].Squares[ExitWeights.EventsAtEnd], ofEvent[group]);
                products.AddOuter(curve.Weights[time].Squares[ExitWeights.CensoredAtEnd], ofSurvivor[group]);
            }
        }

        foreach (var (group, curve) in curves.Index())
        {
            products.AddOuter(curve.Weights.Skip(points).Sum(later => later.Squares.Sum()), ofSurvivor[group]);
        }

        return products.Information;
    }

    private double EventWeight(int group, int time) => curves[group].Weights[time].Sums[ExitWeights.EventsAtEnd];

    /// <summary>Each time's index, with each group's weight at risk.</summary>
    private IEnumerable<(int Time, double[] AtRisk)> RiskSets()
    {
        double[] atRisk = Array.ConvertAll(curves, curve => curve.TotalWeight);
        for (int time = 0; time < points; time++)
        {
            yield return (time, atRisk);
            atRisk = [.. atRisk.Zip(curves, (weight, curve) => weight - curve.Weights[time].Sums.Sum())];
        }
    }

    private void VisitTies(int time, double[] atRisk, double[] coefficients, Action<Tie> visit)
    {
        long count = curves.Sum(curve => curve.Points[time].Exits.EventsAtEnd);
        double[] tied = [.. curves.Select((_, group) => EventWeight(group, time))];
        double[] risks = Array.ConvertAll(coefficients, Math.Exp);
        double[] shares = new double[_width];
        double weight = tied.Sum() / count;
        for (long k = 0; k < count; k++)
        {
            double gone = (double)k / count;
            double risk = atRisk[0] - (gone * tied[0]);
            for (int i = 0; i < _width; i++)
            {
                shares[i] = risks[i] * (atRisk[i + 1] - (gone * tied[i + 1]));
                risk += shares[i];
            }

            for (int i = 0; i < _width; i++)
            {
                shares[i] /= risk;
            }

            visit(new Tie(count, gone, weight, risk, shares));
        }
    }

    /// <summary>One of the events at a time, in Efron's approximation.</summary>
    /// <param name="Count">The number of those events.</param>
    /// <param name="Gone">The share of them that has left the risk set.</param>
    /// <param name="Weight">Their mean weight.</param>
    /// <param name="Risk">The risk set's total.</param>
    /// <param name="Shares">The share of that total in each group but the reference.</param>
    private readonly record struct Tie(long Count, double Gone, double Weight, double Risk, double[] Shares);
}
