using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Analytics.BySite;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Studies;

/// <summary>The sum that an analysis is waiting for.</summary>
/// <param name="Values">The number of values.</param>
/// <param name="IsExact">False if the values have noise, or do not depend on the data.</param>
internal abstract record StudyRound(int Values, bool IsExact)
{
    /// <summary>A round of zeros, which finds every owner's refusal before anybody has answered.</summary>
    public static readonly StudyRound DryRun = new Counts(1, IsExact: false, _ => [0]) { Redact = _ => [0] };

    /// <summary>
    /// For a round of zeros in which every owner must have approved the question: the rule that it fails. Otherwise null.
    /// </summary>
    public string? Objection { get; init; }

    /// <summary>For a round of zeros that ends a validation: the figures that each site shows to its owner. Otherwise null.</summary>
    public SiteAnalysis? OwnFigures { get; init; }

    /// <summary>For a round of zeros in a plan: whether the sums that follow are those of fewer than k sites.</summary>
    public bool ShowsOwnEstimate { get; init; }

    /// <summary>For a round in a plan: the keys of a site's figures in the question's <see cref="SparseSets"/>. Otherwise null.</summary>
    public Func<StudyRows, string[]>? SparseFigures { get; init; }

    /// <summary>Finds a sentence about a site's rows for its owner alone, or null.</summary>
    public Func<StudyRows, Diagnostic?>? OwnFinding { get; init; }

    /// <summary>For the round of a cohort flow: the one that a site answers instead if its owner's approval lacks flows.</summary>
    public StudyRound? WithoutConsent { get; init; }

    /// <summary>Finds the further sets of a site's rows that the round counts exactly, for its disclosure log. Null for none.</summary>
    public Func<StudyRows, IEnumerable<int[]>>? CountedSets { get; init; }

    /// <summary>Whether the first word carries a <see cref="PersonSignal"/>.</summary>
    public bool SignalsPersons { get; init; }

    /// <summary>The length of an answer in 64-bit words.</summary>
    public abstract int Words { get; }

    /// <summary>Whether a stored sum can be this round's.</summary>
    public virtual bool Fits(double[] stored) => stored.Length == Values;

    /// <summary>At a party: the words that it adds to the secure sum.</summary>
    public abstract long[] Answer(StudyRows rows);

    /// <summary>At the coordinator: the values that it stores of the total, and that every later replay gets.</summary>
    public abstract double[] Decode(long[] sum);

    protected static double RealOf(long[] words) => ExactSum.Ratio(ExactSum.Read(words), ExactSum.Whole(1));

    public sealed record Counts(int Values, bool IsExact, Func<StudyRows, IEnumerable<long>> Count) : StudyRound(Values, IsExact)
    {
        /// <inheritdoc cref="Tabulation.Redact"/>
        public Func<long[], long[]> Redact { get; init; } = counts => counts;

        /// <summary>The length of the result of <see cref="Redact"/>, if that is not <see cref="StudyRound.Values"/>.</summary>
        public int? StoredValues { get; init; }

        /// <summary>Its least length, if that depends on the counts.</summary>
        public int? FewestStored { get; init; }

        public override int Words => Values;

        public override bool Fits(double[] stored)
        {
            int most = StoredValues ?? Values;
            return stored.Length >= (FewestStored ?? most) && stored.Length <= most;
        }

        public override long[] Answer(StudyRows rows) => [.. Count(rows)];

        public override double[] Decode(long[] sum) => Array.ConvertAll(Redact(sum), count => (double)count);
    }

    /// <summary>
    /// Real numbers. A site that must withhold its values sends random words, the first of which flags that. Zeros would reveal the
    /// other sites' sum, and so its own by comparison with the next round.
    /// </summary>
    public sealed record Reals(int Values, Func<StudyRows, double[]?> Sum) : StudyRound(Values, IsExact: true)
    {
        /// <summary>Turns the sums into what is stored and sent to the parties, of any length; null to keep them.</summary>
        public Func<double[], double[]>? Redact { get; init; }

        public override int Words => 1 + (Values * ExactSum.Words);

        public override bool Fits(double[] stored) => base.Fits(stored) || stored is [] || Redact is not null;

        public override long[] Answer(StudyRows rows)
        {
            long[] words = new long[Words];
            if (Sum(rows) is not { } values)
            {
                RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(words.AsSpan()));
                return words;
            }

            foreach (var (index, value) in values.Index())
            {
                var sum = default(ExactSum);
                sum.Add(value);
                sum.Write(words.AsSpan(1 + (index * ExactSum.Words)));
            }

            return words;
        }

        public override double[] Decode(long[] sum)
        {
            bool isWithheld = sum[0] != 0;
            if (isWithheld)
            {
                return [];
            }

            double[] sums = [.. sum.Skip(1).Chunk(ExactSum.Words).Select(RealOf)];
            return Redact is null ? sums : Redact(sums);
        }
    }
}
