using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace DemoFl.Trees;

/// <summary>A range of a party's rows with their margins, gradients and tree nodes. Buffers are reused. Not thread-safe.</summary>
internal sealed class RowShard
{
    private readonly BinnedRows _bins;
    private readonly float[] _targets;
    private readonly ulong[] _hashes;
    private readonly int _outputs;
    private readonly int[] _training,
        _heldOut;

    /// <summary>Current margins, indexed by row, then output.</summary>
    private readonly float[] _margins;

    /// <summary>Gradient pairs, indexed by output, then row.</summary>
    private readonly long[][] _pairs;

    /// <summary>All row indices: first the boosting round's sample, last the held-out rows.</summary>
    private readonly int[] _order;

    /// <summary>Partition of the sampled rows for each growing tree.</summary>
    private readonly RowPartition[] _partitions;

    /// <summary>Routes the rows outside the sample through a finished tree.</summary>
    private readonly RowPartition _unsampled;

    /// <summary>Size of the sample; null between boosting rounds.</summary>
    private int? _sampled;

    /// <summary>Number of trees included in the margins.</summary>
    private int _grown;

    private long[] _histogram = [];

    /// <param name="progress">Supplies the bin edges.</param>
    /// <param name="values">All of the party's rows.</param>
    /// <param name="first">The shard's first row.</param>
    /// <param name="targets">The target of each of the shard's rows.</param>
    /// <param name="hashes">The <see cref="RowIdentities"/> of the shard's rows.</param>
    public RowShard(TreeProgress progress, FloatRows values, int first, float[] targets, ulong[] hashes)
    {
        _bins = BinnedRows.Of(progress, values, first, targets.Length);
        _targets = targets;
        _outputs = progress.Outputs;
        var rows = Enumerable.Range(0, targets.Length);
        _hashes = hashes;
        var isHeldOut = rows.ToLookup(row => Subsampling.IsHeldOut(_hashes[row], progress.Settings));
        _training = [.. isHeldOut[false]];
        _heldOut = [.. isHeldOut[true]];
        _order = [.. _training, .. _heldOut];
        _margins = new float[checked(targets.Length * _outputs)];
        Array.Fill(_margins, TreeLoss.BaseMargin(progress.Task.Objective, progress.Base));
        _pairs = [.. Enumerable.Range(0, _outputs).Select(_ => new long[checked(2 * targets.Length)])];
        int[] spare = new int[targets.Length];
        _partitions = [.. Enumerable.Range(0, _outputs).Select(_ => new RowPartition(_bins, spare))];
        _unsampled = new RowPartition(_bins, spare);
    }

    /// <inheritdoc cref="PartyTable.IsCounted"/>
    public bool[] IsCounted { get; init; } = [];

    /// <inheritdoc cref="PartyTable.Weights"/>
    public float[] Weights { get; init; } = [];

    /// <summary>Applies the trees and splits added since the last call.</summary>
    public void Follow(TreeProgress progress)
    {
        while (_grown < progress.Grown.Count)
        {
            var tree = progress.Grown[_grown];
            int output = _grown % _outputs;
            if (_sampled is not null)
            {
                AddLeaves(tree, output, _partitions[output], progress, _margins);
            }

            _unsampled.Reset(_order.AsSpan(_sampled ?? 0));
            AddLeaves(tree, output, _unsampled, progress, _margins);
            if (++_grown % _outputs == 0)
            {
                _sampled = null;
            }
        }

        _sampled ??= Begin(progress);
        for (int output = 0; output < _outputs; output++)
        {
            _partitions[output].Follow(progress.Growing[output].Nodes, progress);
        }
    }

    /// <summary>Adds the rows of one of the layout's measured nodes to a histogram.</summary>
    public void Sum(LevelLayout layout, int measured, Span<long> histogram)
    {
        var (output, node) = layout.Measured[measured];
        _bins.Sum(_partitions[output][node], _pairs[output], layout, histogram);
    }

    /// <summary>The shard's histogram of a measured node, valid until the next call.</summary>
    public ReadOnlySpan<long> HistogramOf(LevelLayout layout, int measured)
    {
        Array.Resize(ref _histogram, Math.Max(_histogram.Length, 2 * layout.Width));
        var histogram = _histogram.AsSpan(0, 2 * layout.Width);
        histogram.Clear();
        Sum(layout, measured, histogram);
        return histogram;
    }

    public IEnumerable<HeldOutRow> HeldOut() => HeldOut(_margins);

    /// <summary>The held-out rows after an earlier boosting round, such as the best.</summary>
    public IEnumerable<HeldOutRow> HeldOut(TreeProgress progress, int rounds)
    {
        float[] margins = new float[_margins.Length];
        Array.Fill(margins, TreeLoss.BaseMargin(progress.Task.Objective, progress.Base));
        for (int tree = 0; tree < rounds * _outputs; tree++)
        {
            _unsampled.Reset(_heldOut);
            AddLeaves(progress.Grown[tree], tree % _outputs, _unsampled, progress, margins);
        }

        return HeldOut(margins);
    }

    private IEnumerable<HeldOutRow> HeldOut(float[] margins) =>
        _heldOut.Select(row => new HeldOutRow(margins.AsSpan(row * _outputs, _outputs).ToArray(), _targets[row], WeightOf(row)));

    private float WeightOf(int row) => Weights is [] ? 1 : Weights[row];

    /// <summary>Adds a finished tree's leaf weights to the margins of a partition's rows.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddLeaves(ImmutableArray<TreeNode> tree, int output, RowPartition partition, TreeProgress progress, float[] margins)
    {
        partition.Follow(tree, progress);
        for (int node = 0; node < tree.Length; node++)
        {
            if (tree[node] is { Split: null, Value: var weight })
            {
                foreach (int row in partition[node])
                {
                    margins[(row * _outputs) + output] += weight;
                }
            }
        }
    }

    /// <summary>Starts a boosting round: samples rows and computes their gradients. Returns the size of the sample.</summary>
    private int Begin(TreeProgress progress)
    {
        var sample = _order.AsSpan(0, Subsampling.Draw(_training, _hashes, progress.Settings, progress.Round, _order));
        new Gradients(progress.Task.Objective, progress.Units!).Write(sample, _margins, _targets, Weights, _pairs);
        foreach (long[] pairs in IsCounted is [] ? [] : _pairs)
        {
            foreach (int row in sample)
            {
                ref long packed = ref pairs[(2 * row) + 1];
                packed = IsCounted[row] ? packed : progress.Units!.Uncounted(packed);
            }
        }

        foreach (var partition in _partitions)
        {
            partition.Reset(sample);
        }

        return sample.Length;
    }
}
