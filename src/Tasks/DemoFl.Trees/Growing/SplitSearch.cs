using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>Finds a node's best split from its histogram. Deterministic across machines.</summary>
internal sealed class SplitSearch
{
    /// <summary>Smaller gains are rounding error.</summary>
    private const double LeastGain = 1e-6;

    /// <summary>Relative slack of the gain bound, far above rounding error.</summary>
    private const double BoundSlack = 1e-9;

    /// <summary>Up to this many categories, splits are one-versus-rest, as in XGBoost.</summary>
    private const int MaxOneHotCategories = 3;

    private readonly TreeProgress _progress;
    private readonly LevelLayout _layout;
    private readonly LeafRules _rules;
    private readonly GradientUnits _units;
    private readonly TreeSettings _settings;

    public SplitSearch(TreeProgress progress, LevelLayout layout)
    {
        _progress = progress;
        _layout = layout;
        _settings = progress.Settings;
        _units = progress.Units!;
        _rules = new LeafRules(progress.Task.Objective, progress.Settings);
    }

    /// <summary>Creates a leaf with the optimal weight for these sums.</summary>
    public TreeNode Leaf(Sums sums, double cover) =>
        new(
            (float)(_settings.LearningRate * _rules.ValueOf(_units.GradientOf(sums.Gradient), _units.HessianOf(sums.Packed))),
            (float)cover
        );

    /// <summary>Creates a root node.</summary>
    public TreeNode Root(Sums sums) => Leaf(sums, Covers.Of(_units.HessianOf(sums.Packed), _progress));

    /// <summary>The best split; null if none has enough gain and enough rows on both sides.</summary>
    /// <param name="pairs">The node's histogram.</param>
    /// <param name="cover">The node's cover.</param>
    public SplitDecision? Best(ReadOnlySpan<long> pairs, double cover)
    {
        var all = Total(pairs);

        // Gains scale with the square of the target, which may be tiny, or vary by a millionth of its size.
        bool isScaled = _progress.Task.Objective.Loss == LossKind.Squared;
        double least = isScaled ? Math.Min(LeastGain, Math.Pow(LeastGain * _progress.TargetUnit, 2)) : LeastGain;
        var best = new Candidate(-1, 0, default, null, Math.Max(least, _settings.Gamma), []);
        double before = GainOf(all);
        for (int i = 0; i < _layout.Columns.Length; i++)
        {
            int column = _layout.Columns[i],
                bins = _progress.BinsOf(column) - 1;
            var cells = pairs.Slice(2 * _layout.Offsets[i], 2 * (bins + 1));
            var missing = new Sums(cells[2 * bins], cells[(2 * bins) + 1]);
            if (_progress.Features[column].HasLevels)
            {
                TryCategories(column, cells[..(2 * bins)], all, missing, before, ref best);
            }
            else
            {
                TryThresholds(column, cells[..(2 * bins)], all, missing, before, ref best);
            }

            if (missing.Packed != 0)
            {
                TryPresence(column, all, missing, before, ref best);
            }
        }

        return best.Feature < 0 ? null : Decide(best, all, cover);
    }

    /// <summary>Gradient and Hessian totals of a node. Each row is in exactly one bin per feature, so one feature's bins suffice.</summary>
    public Sums Total(ReadOnlySpan<long> pairs)
    {
        var all = new Sums(0, 0);
        for (int i = 0; i < 2 * _progress.BinsOf(_layout.Columns[0]); i += 2)
        {
            all = new Sums(all.Gradient + pairs[i], all.Packed + pairs[i + 1]);
        }

        return all;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void TryThresholds(int column, ReadOnlySpan<long> cells, Sums all, Sums missing, double before, ref Candidate best)
    {
        bool hasMissing = missing.Packed != 0;
        var left = new Sums(0, 0);
        for (int bin = 1; bin < cells.Length / 2; bin++)
        {
            if (cells[(2 * bin) - 1] == 0)
            {
                // Empty bin: same partition as the previous threshold.
                continue;
            }

            left = new Sums(left.Gradient + cells[2 * (bin - 1)], left.Packed + cells[(2 * bin) - 1]);
            if (MayExceed(left, all, before + best.Gain))
            {
                Try(column, bin, left, all, before, hasMissing ? false : null, ref best);
            }

            if (hasMissing && MayExceed(left.Plus(missing), all, before + best.Gain))
            {
                Try(column, bin, left.Plus(missing), all, before, isMissingLeft: true, ref best);
            }
        }
    }

    /// <summary>Evaluates missing against present: all categories go right, or all numbers from bin 0 on.</summary>
    private void TryPresence(int column, Sums all, Sums missing, double before, ref Candidate best)
    {
        double gain = best.Gain;
        Try(column, 0, missing, all, before, isMissingLeft: true, ref best);
        if (best.Gain > gain)
        {
            best = best with { Right = [.. Enumerable.Range(0, _progress.Features[column].Levels)] };
        }
    }

    /// <summary>
    /// Rules out most thresholds without a division. G² / (H + lambda) bounds a child's score, since alpha and a step limit only lower it.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool MayExceed(Sums left, Sums all, double score)
    {
        double gl = _units.GradientOf(left.Gradient),
            gr = _units.GradientOf(all.Gradient - left.Gradient),
            hl = _units.HessianOf(left.Packed) + _settings.Lambda,
            hr = _units.HessianOf(all.Packed - left.Packed) + _settings.Lambda;
        return (gl * gl * hr) + (gr * gr * hl) >= score * (1 - BoundSlack) * hl * hr;
    }

    /// <summary>
    /// Evaluates categorical splits. A few categories are tried one-versus-rest. More are sorted by leaf weight, since the optimal
    /// partition is a prefix of that order (Fisher, 1958).
    /// </summary>
    private void TryCategories(int column, ReadOnlySpan<long> cells, Sums all, Sums missing, double before, ref Candidate best)
    {
        var categories = new List<Category>();
        for (int category = 0; category < cells.Length / 2; category++)
        {
            var sums = new Sums(cells[2 * category], cells[(2 * category) + 1]);
            if (sums.Packed != 0)
            {
                double value = _rules.ValueOf(_units.GradientOf(sums.Gradient), _units.HessianOf(sums.Packed));
                categories.Add(new Category(value, category, sums));
            }
        }

        bool isOneHot = categories.Count <= MaxOneHotCategories;
        if (!isOneHot)
        {
            categories.Sort(ByValueThenLevel);
        }

        var right = new Sums(0, 0);
        for (int i = 0; i < categories.Count; i++)
        {
            right = isOneHot ? categories[i].Sums : right.Plus(categories[i].Sums);
            double gain = best.Gain;
            Try(column, i, all.Minus(right), all, before, missing.Packed != 0 ? true : null, ref best);
            if (missing.Packed != 0)
            {
                Try(column, i, all.Minus(right.Plus(missing)), all, before, isMissingLeft: false, ref best);
            }

            if (best.Gain > gain)
            {
                int first = isOneHot ? i : 0;
                var levels = categories.Take(first..(i + 1)).Select(category => category.Level);
                best = best with { Right = [.. levels.Order()] };
            }
        }
    }

    private static int ByValueThenLevel(Category one, Category other) =>
        one.Value == other.Value ? one.Level.CompareTo(other.Level) : one.Value.CompareTo(other.Value);

    private void Try(int column, int bin, Sums left, Sums all, double before, bool? isMissingLeft, ref Candidate best)
    {
        var right = all.Minus(left);
        if (IsTooSmall(left) || IsTooSmall(right))
        {
            return;
        }

        double gain = GainOf(left) + GainOf(right) - before;
        if (gain > best.Gain)
        {
            best = new Candidate(column, bin, left, isMissingLeft, gain, []);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool IsTooSmall(Sums child) =>
        _units.RowsOf(child.Packed) < _settings.MinRows || _units.HessianOf(child.Packed) < _settings.MinChildWeight;

    /// <summary>Builds the decision. If no value was missing in training, the default direction is the larger child.</summary>
    private SplitDecision Decide(Candidate best, Sums all, double cover)
    {
        var left = best.Left;
        var right = all.Minus(best.Left);
        bool isLeftSmaller = _units.RowsOf(left.Packed) <= _units.RowsOf(right.Packed);
        var (leftCover, rightCover) = Covers.Divide(cover, _units.HessianOf(left.Packed), _units.HessianOf(right.Packed), _progress);
        var split = new TreeSplit(best.Feature, best.IsMissingLeft ?? !isLeftSmaller, (float)best.Gain);
        split = best.Right.IsEmpty
            ? split with
            {
                Bin = best.Bin,
                Threshold = best.Bin == 0 ? float.MinValue : _progress.Cuts[best.Feature][best.Bin - 1],
            }
            : split with
            {
                Right = best.Right,
            };
        return new SplitDecision(split, Leaf(left, leftCover), Leaf(right, rightCover), isLeftSmaller)
        {
            Expected = isLeftSmaller ? left : right,
        };
    }

    private double GainOf(Sums sums) => _rules.GainOf(_units.GradientOf(sums.Gradient), _units.HessianOf(sums.Packed));

    /// <summary>A category that has rows in the node, with the weight that it would have as a leaf.</summary>
    private readonly record struct Category(double Value, int Level, Sums Sums);

    private readonly record struct Candidate(int Feature, int Bin, Sums Left, bool? IsMissingLeft, double Gain, ImmutableArray<int> Right);
}

/// <summary>Fixed-point totals over a set of rows.</summary>
/// <param name="Gradient">Gradient sum.</param>
/// <param name="Packed">Hessian sum, with the row count in the low bits.</param>
internal readonly record struct Sums(long Gradient, long Packed)
{
    public Sums Plus(Sums other) => new(Gradient + other.Gradient, Packed + other.Packed);

    public Sums Minus(Sums other) => new(Gradient - other.Gradient, Packed - other.Packed);
}
