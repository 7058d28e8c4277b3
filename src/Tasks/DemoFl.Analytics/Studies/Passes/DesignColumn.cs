using System.Runtime.CompilerServices;

namespace DemoFl.Analytics.Studies;

/// <summary>A site's values of one column, which a pass reads a block of rows at a time.</summary>
internal abstract class DesignColumn
{
    /// <summary>Whether several threads may read it at once.</summary>
    public abstract bool IsThreadSafe { get; }

    public abstract double this[int row] { get; }

    public static DesignColumn Of(double[] values) => new Stored(values);

    /// <summary>A column that takes no memory. Its function is called by one thread at a time.</summary>
    public static DesignColumn Of(Func<int, double> valueAt) => new Computed(valueAt);

    /// <summary>Fills a block with the values from a row on.</summary>
    public abstract void CopyTo(int first, Span<double> block);

    /// <summary>This column less a constant.</summary>
    public DesignColumn Less(double centre) => new Shifted(this, centre);

    /// <summary>This column less a constant for each group of rows.</summary>
    public DesignColumn Less(double[] centres, int[] groupOf) =>
        centres is [var only] ? Less(only) : new ShiftedByGroup(this, centres, groupOf);

    private sealed class Stored(double[] values) : DesignColumn
    {
        public override bool IsThreadSafe => true;

        public override double this[int row] => values[row];

        public override void CopyTo(int first, Span<double> block) => values.AsSpan(first, block.Length).CopyTo(block);
    }

    private sealed class Computed(Func<int, double> valueAt) : DesignColumn
    {
        public override bool IsThreadSafe => false;

        public override double this[int row] => valueAt(row);

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public override void CopyTo(int first, Span<double> block)
        {
            for (int i = 0; i < block.Length; i++)
            {
                block[i] = valueAt(first + i);
            }
        }
    }

    private sealed class Shifted(DesignColumn column, double centre) : DesignColumn
    {
        public override bool IsThreadSafe => column.IsThreadSafe;

        public override double this[int row] => column[row] - centre;

        public override void CopyTo(int first, Span<double> block)
        {
            column.CopyTo(first, block);
            ColumnMath.Subtract(block, centre, block);
        }
    }

    private sealed class ShiftedByGroup(DesignColumn column, double[] centres, int[] groupOf) : DesignColumn
    {
        public override bool IsThreadSafe => column.IsThreadSafe;

        public override double this[int row] => column[row] - centres[groupOf[row]];

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public override void CopyTo(int first, Span<double> block)
        {
            column.CopyTo(first, block);
            for (int i = 0; i < block.Length; i++)
            {
                block[i] -= centres[groupOf[first + i]];
            }
        }
    }
}
