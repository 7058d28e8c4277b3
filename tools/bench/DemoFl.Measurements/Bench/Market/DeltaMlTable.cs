using DemoFl.Market;

namespace DemoFl.Measurements.Bench.Market;

/// <summary>
/// Reproduces the results table of Graffe and Rojas (2019): diabetes data, five owners of whom three train, 100 steps at learning rate 1.5.
/// Features have unit norm, as in scikit-learn, plus an intercept. The partition is unspecified, so the median over many is compared; one
/// is also trained under encryption.
/// </summary>
internal static class DeltaMlTable
{
    private const int Steps = 100,
        Owners = 5,
        Trainers = 3,
        Deals = 101;
    private const double StepLength = 1.5,
        Published = 3311.84;

    public static IEnumerable<Row> Rows(PaillierKey key)
    {
        var columns = OfLengthOne();
        double[] errors = [.. Enumerable.Range(0, Deals).Select(seed => Plain(DiabetesOwners.Deal(columns, Owners, seed)))];
        yield return Row.Compare("market-deltaml", "MSE", [Statistics.Quantile.Median(errors)], [Published]);
        var rows = DiabetesOwners.Deal(columns, Owners, seed: 0);
        yield return Row.Compare("market-deltaml-encrypted", "MSE", [Encrypted(key, rows)], [Plain(rows)]);
    }

    private static ModelColumns OfLengthOne()
    {
        var columns = DiabetesOwners.Columns();
        var rows = DiabetesOwners.Deal(new ModelColumns(columns.Schema, new Dictionary<string, Usual>()), owners: 1, seed: 0)[0].Rows;
        Dictionary<string, Usual> scales = [];

        // Column 0 is the intercept.
        foreach (var (column, name) in columns.Names.Index().Skip(1))
        {
            double mean = rows.Average(row => row[column]);
            double squares = rows.Sum(row => Math.Pow(row[column] - mean, 2));
            scales.Add(name, new Usual(mean, Math.Sqrt(squares)));
        }

        return new ModelColumns(columns.Schema, scales);
    }

    private static double Plain(PreparedRows[] owners)
    {
        double[] weights = new double[owners[0].Rows[0].Length];
        var all = ExamplesOf(owners[..Trainers]);
        for (int step = 0; step < Steps; step++)
        {
            double[] slope = new double[weights.Length];
            foreach (var (row, label) in all)
            {
                double miss = Miss(weights, row, label);
                for (int j = 0; j < slope.Length; j++)
                {
                    slope[j] += miss * row[j] / all.Length;
                }
            }

            weights = [.. weights.Zip(slope, (w, s) => w - (StepLength * s))];
        }

        return ErrorOf(weights, owners);
    }

    private static double Encrypted(PaillierKey key, PreparedRows[] owners)
    {
        int columns = owners[0].Rows[0].Length;
        double all = owners[..Trainers].Sum(o => o.Rows.Count);
        var order = new RegressionOrder(columns, Steps, StepLength, RowSize: 1.2, LabelSize: 256);
        RegressionOwner TrainerOf(PreparedRows owner) => new(key.Public, order, owner.Rows, owner.Labels, owner.Rows.Count / all);
        RegressionOwner[] trainers = [.. owners[..Trainers].Select(TrainerOf)];
        var model = FirstModel.Of(key, new double[columns]);
        for (int step = 0; step < Steps; step++)
        {
            var last = model;
            model = SealedModel.Add(key.Public, [.. trainers.Select(t => t.Answer(last))]);
        }

        return ErrorOf(model.Open(key), owners);
    }

    private static (double[] Row, double Label)[] ExamplesOf(PreparedRows[] owners) =>
        [.. owners.SelectMany(owner => owner.Rows.Zip(owner.Labels))];

    private static double ErrorOf(double[] weights, PreparedRows[] owners)
    {
        var heldOut = ExamplesOf(owners[Trainers..]);
        return heldOut.Average(example => Math.Pow(Miss(weights, example.Row, example.Label), 2));
    }

    private static double Miss(double[] weights, double[] row, double label)
    {
        double prediction = weights.Zip(row, (w, x) => w * x).Sum();
        return prediction - label;
    }
}
