using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using DemoFl.Analytics.Studies;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Finds the persons who are alone at a site in a pair of a model's categories, such as the only woman at stage I. The linear test does not
/// see products of columns, and if no other site has such a person, one entry of the covariance's sums is hers alone.
/// </summary>
/// <param name="name">The question's name.</param>
/// <param name="study">The question.</param>
/// <param name="rows">Computes the site's rows in it.</param>
internal sealed class UniquePairs(string name, Study study, Func<StudyRows> rows)
{
    private StudyRows Rows => field ??= rows();

    private IEnumerable<ModelAnalysis> Models =>
        new Analysis?[] { study.Analysis, study.Analysis.Propensity?.Model }
            .OfType<ModelAnalysis>()
            .Where(model => model.ExposesPairs);

    /// <summary>In a project, each finding is void if the sites' total of its cell has a second person.</summary>
    public IEnumerable<DisclosureFinding> Find()
    {
        foreach (var (model, cell, row, _) in Cells().Where(cell => cell.Persons == 1))
        {
            var table = Rows.Table;
            int[] fields = [.. model.Variables.SelectMany(variable => variable.Fields).Distinct()];
            yield return new DisclosureFinding(FindingKind.RareValue, [$"'{name}'"], Array.ConvertAll(fields, table.NameOf), Persons: 1)
            {
                Rows = [row],
                Key = $"'{name}' has a pair of categories with only row {row}.",
                Covers = Array.ConvertAll(fields, index => DisclosureKeys.Value(row, table.NameOf(index), table.DigestOf(index))),
                Pairs = [cell],
            };
        }
    }

    /// <summary>Adds this site's persons in the cells with these keys, each as m - 1, so that two of them reach the minimum m.</summary>
    public void AddTo(long[] counts, ulong[] keys, int minRows)
    {
        foreach (var cell in Cells().DistinctBy(cell => cell.Key))
        {
            if (Array.IndexOf(keys, cell.Key) is >= 0 and int index)
            {
                counts[index] += cell.Persons * Math.Max(1, minRows - 1);
            }
        }
    }

    private IEnumerable<Cell> Cells()
    {
        foreach (var model in Models)
        {
            foreach (var factors in CrossCells.CrossedFactors(model.Formula.Terms, model.Formula.Variables))
            {
                long[] cells = CellsOf(factors);
                foreach (var members in Enumerable.Range(0, Rows.Count).GroupBy(row => cells[row], row => Rows.Used[row]))
                {
                    int persons = members.DistinctBy(row => Rows.Table.ByPerson?.PersonOf[row] ?? row).Take(2).Count();
                    yield return new Cell(model, KeyOf(factors, members.Key), members.First(), persons);
                }
            }
        }
    }

    /// <summary>Numbers each row's cell. A <see cref="Tabulation"/> would also list the empty ones, which can be millions.</summary>
    private long[] CellsOf(RowExpression[] factors)
    {
        long[] cells = new long[Rows.Count];
        foreach (var factor in factors)
        {
            foreach (var (row, level) in Rows[factor].Index())
            {
                cells[row] = (cells[row] * factor.Levels.Length) + (long)level;
            }
        }

        return cells;
    }

    private ulong KeyOf(RowExpression[] factors, long cell)
    {
        string text = $"{study.State.Question}\n{string.Join('\n', factors.Select(factor => factor.Key))}\n{cell}";
        return BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text))) >> (64 - GroupDifferences.KeyBits);
    }

    /// <param name="Model">The model that crosses it.</param>
    /// <param name="Key">The same at all sites.</param>
    /// <param name="Row">One of its rows in the table.</param>
    /// <param name="Persons">Its persons here, up to two.</param>
    private sealed record Cell(ModelAnalysis Model, ulong Key, int Row, int Persons);
}
