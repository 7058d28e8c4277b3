using System.Collections;
using System.Text;
using DemoFl.Analytics.Studies;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// The linear test for the exact counts of cohort flows. The coordinator merges the small steps of one flow, but the counts of two filters
/// can differ by a few persons. If a combination of counts covers g persons, one of them has a leverage of at least 1 / g. A count can also
/// differ by a few persons from that of a category in another question.
/// </summary>
/// <param name="log">The dataset's weight log.</param>
/// <param name="table">The snapshot that the new questions read.</param>
/// <param name="cancellation">Ends the work.</param>
internal sealed class FlowFindings(WeightLog log, OwnerTable table, CancellationToken cancellation)
{
    private int Persons => table.ByPerson?.Count ?? table.Rows;

    /// <summary>One finding for each person who is set apart, so that an approval covers exactly those persons.</summary>
    /// <param name="approved">The earlier answers in plans, whose flows were exact.</param>
    /// <param name="asked">The new questions.</param>
    /// <param name="weights">Their entries for the weight log.</param>
    public IEnumerable<DisclosureFinding> Find(QuestionWeights[] approved, (string Name, Study Study)[] asked, QuestionWeights[] weights)
    {
        Filter[] added = [.. asked.Where(question => question.Study.State.Question.Where is not null).Select(FilterOf)];
        Filter[] earlier = [.. EarlierFilters(approved)];
        int minRows = asked.Max(question => question.Study.MinRows);
        DisclosureFinding[] findings =
        [
            .. added is [] ? [] : BetweenFilters([.. earlier, .. added], minRows),
            .. BesideGroups(added, [.. approved, .. weights], minRows),
            .. BesideGroups(earlier, weights, minRows),
        ];
        return findings.DistinctBy(found => found.Covers[0]);
    }

    /// <summary>The persons in whom a group differs from a stage that only a flow counts, if they are fewer than m.</summary>
    private static IEnumerable<int[]> BetweenStagesAnd(BitArray group, Filter filter, int minRows)
    {
        // If a group of the filter's own rows is close to a stage, the later steps are small, and the flow merges them.
        bool hasOtherPersons = new BitArray(filter.Stages[^1]).Not().And(group).HasAnySet();
        var stages = hasOtherPersons ? filter.Stages[1..^1] : [];
        var differences = stages.Select(stage => FirstIn(new BitArray(stage).Xor(group), minRows));
        return differences.Where(persons => persons.Length < minRows);
    }

    private static int[] FirstIn(BitArray persons, int count)
    {
        var members = Enumerable.Range(0, persons.Length).Where(persons.Get);
        return [.. members.Take(count)];
    }

    private static double[][] GramOf(BitArray[] sets)
    {
        int[][] words = Array.ConvertAll(sets, set => new int[(set.Length + 31) / 32]);
        foreach (var (set, own) in sets.Zip(words))
        {
            set.CopyTo(own, 0);
        }

        return Array.ConvertAll(words, one => Array.ConvertAll(words, other => Shared(one, other)));

        static double Shared(int[] one, int[] other)
        {
            int count = 0;
            for (int i = 0; i < one.Length; i++)
            {
                count += int.PopCount(one[i] & other[i]);
            }

            return count;
        }
    }

    private static double[] MembershipsOf(int person, BitArray[] sets) => Array.ConvertAll(sets, set => set[person] ? 1.0 : 0);

    private IEnumerable<DisclosureFinding> BetweenFilters(Filter[] filters, int minRows)
    {
        Filter[] distinct = [.. filters.DistinctBy(filter => filter.Text)];
        if (distinct.Length < 2 || !Array.Exists(filters, filter => filter.HasFlow))
        {
            return [];
        }

        // At level strict, only the count after the whole filter can be exact.
        var counted = filters.DistinctBy(filter => (filter.Text, filter.HasFlow));
        var stages = counted.SelectMany(filter => filter.HasFlow ? filter.Stages[1..] : filter.Stages[^1..]);
        BitArray[] sets = [new BitArray(Persons, true), .. stages];
        return Exposed(sets, minRows).Select(exposed => FindingOf(exposed.Person, exposed.Among, distinct));
    }

    /// <summary>Compares pairs, because the many categories of a plan give every person of a small site a high leverage.</summary>
    private IEnumerable<DisclosureFinding> BesideGroups(Filter[] filters, QuestionWeights[] questions, int minRows)
    {
        var withSteps = filters.Where(filter => filter is { HasFlow: true, Stages.Length: > 2 });
        Filter[] distinct = [.. withSteps.DistinctBy(filter => filter.Text)];
        if (distinct is [])
        {
            yield break;
        }

        foreach (var group in log.VectorsOf(questions, table, cancellation).Groups().Select(PersonsOf))
        {
            cancellation.ThrowIfCancellationRequested();
            foreach (var filter in distinct)
            {
                var differences = BetweenStagesAnd(group, filter, minRows);
                foreach (var found in differences.SelectMany(few => few.Select(person => FindingOf(person, few.Length, [filter]))))
                {
                    yield return found;
                }
            }
        }
    }

    private DisclosureFinding FindingOf(int person, int among, Filter[] filters)
    {
        string[] sources = [.. filters.Select(filter => filter.Source)];
        string[] columns = [.. filters.SelectMany(filter => filter.Columns).Distinct()];
        int row = table.ByPerson is null ? person : Array.IndexOf(table.ByPerson.PersonOf, person);
        return new(FindingKind.CloseFlows, sources, columns, Persons: 1)
        {
            Rows = [row],
            Key = DisclosureKeys.CloseFlows(row),
            Covers = [DisclosureKeys.Counted(row, among, filters[0].Digest)],
        };
    }

    /// <summary>The persons whose leverage in these sets is that of a group of fewer than m.</summary>
    private IEnumerable<(int Person, int Among)> Exposed(BitArray[] sets, int minRows)
    {
        var atoms = AtomsOf(sets);
        var projection = new Projection(GramOf(sets));
        double limit = 1 / (minRows - 0.5);
        var small = atoms.Where(atom => atom.Count < minRows);
        return from atom in small
            let leverage = projection.LeverageOf(MembershipsOf(atom[0], sets))
            where leverage > limit
            from person in atom
            select (person, (int)Math.Ceiling(Projection.MaxLeverage / leverage));
    }

    /// <summary>The groups of persons that no set divides.</summary>
    private List<int>[] AtomsOf(BitArray[] sets)
    {
        int[] atomOf = new int[Persons];
        int atoms = 1;
        foreach (var set in sets)
        {
            cancellation.ThrowIfCancellationRequested();

            // Each atom has two halves, which are numbered from 1 as they are met.
            int[] halves = new int[2 * atoms];
            atoms = 0;
            for (int person = 0; person < atomOf.Length; person++)
            {
                ref int half = ref halves[(2 * atomOf[person]) + (set[person] ? 1 : 0)];
                if (half == 0)
                {
                    half = ++atoms;
                }

                atomOf[person] = half - 1;
            }
        }

        return [.. Enumerable.Range(0, Persons).GroupBy(person => atomOf[person], (_, persons) => persons.ToList())];
    }

    private Filter FilterOf((string Name, Study Study) asked)
    {
        var study = asked.Study;
        string source = DisclosureKeys.Source(asked.Name, isEarlier: false);
        var steps = FilterSteps.Of(study.Analysis.Scope, study.State.Question.Where!);
        return FilterOf(source, steps, table) with { HasFlow = !study.IsStrict };
    }

    /// <summary>Those that the table no longer fits are left out. It has then changed, which the rule on changed columns covers.</summary>
    private IEnumerable<Filter> EarlierFilters(QuestionWeights[] approved)
    {
        var filtered = approved.Where(entry => entry.Where is not null).DistinctBy(entry => (entry.Schema, entry.Derive, entry.Where));
        foreach (var entries in filtered.GroupBy(entry => entry.Schema))
        {
            var schema = TableSchema.Parse(Encoding.UTF8.GetBytes(entries.Key));
            var steps = entries.Select(entry => StepsOf(entry, schema)).ToArray();
            int[] fields = [.. FieldsOf(steps.SelectMany(ofEntry => ofEntry)).Order()];
            if (log.ReadFurther(schema, fields, cancellation) is not { } read || read.Rows != table.Rows)
            {
                continue;
            }

            foreach (var (entry, ofEntry) in entries.Zip(steps))
            {
                yield return FilterOf(DisclosureKeys.Source(entry.Name, isEarlier: true), ofEntry, read);
            }
        }
    }

    private static FilterStep[] StepsOf(QuestionWeights entry, TableSchema schema)
    {
        var scope = new ExpressionScope(schema);
        if (entry.Derive is { } definitions)
        {
            scope.Define(definitions);
        }

        return FilterSteps.Of(scope, entry.Where!);
    }

    private static IEnumerable<int> FieldsOf(IEnumerable<FilterStep> steps) =>
        steps.SelectMany(step => step.Conditions).SelectMany(condition => condition.Fields).Distinct();

    private Filter FilterOf(string source, FilterStep[] steps, OwnerTable read)
    {
        string[] columns = [.. FieldsOf(steps).Select(read.NameOf)];
        var keys = steps.SelectMany(step => step.Conditions).Select(condition => condition.Key);
        BitArray[] stages = [.. FilterSteps.Remaining(steps, read).Select(PersonsOf)];
        ulong digest = FieldsOf(steps).Aggregate(0UL, (sum, field) => sum + read.DigestOf(field));
        return new Filter(source, string.Join('\n', keys.Concat(columns)), columns, stages, digest);
    }

    private BitArray PersonsOf(int[] rows)
    {
        var persons = new BitArray(Persons);
        foreach (int row in rows)
        {
            persons[table.ByPerson?.PersonOf[row] ?? row] = true;
        }

        return persons;
    }

    /// <param name="Source">The question, for the owner.</param>
    /// <param name="Text">Equal for the same conditions on the same columns in the same order.</param>
    /// <param name="Columns">The columns that it reads.</param>
    /// <param name="Stages">All persons, and those who remain after each step.</param>
    /// <param name="Digest">Changes with the values of its columns.</param>
    private sealed record Filter(string Source, string Text, string[] Columns, BitArray[] Stages, ulong Digest)
    {
        /// <summary>Whether the counts of all its stages are exact. At level strict they have noise.</summary>
        public bool HasFlow { get; init; } = true;
    }
}
