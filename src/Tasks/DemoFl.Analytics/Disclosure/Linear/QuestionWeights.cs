using System.Text.Json;
using DemoFl.Analytics.Studies;
using DemoFl.Tables;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// The definitions of the weight vectors that a question applies to columns. Each exact figure is a sum over rows of a weight times a
/// value: a group's indicator, or a column of a design, times another column.
/// </summary>
/// <param name="Name">The question, for the owner.</param>
/// <param name="Schema">The schema's canonical JSON.</param>
/// <param name="Sets">The vectors.</param>
internal sealed record QuestionWeights(string Name, string Schema, WeightSet[] Sets)
{
    public string? Derive { get; init; }

    public string? Where { get; init; }

    /// <summary>The file's column of each schema field that is read. Other schemas may have other names for them.</summary>
    public Dictionary<int, string> Columns { get; init; } = [];

    /// <summary>Whether both are of the same question, whatever its categories were merged into.</summary>
    public bool IsOfSameQuestion(QuestionWeights other) => (Name, Schema) == (other.Name, other.Schema);

    public string ToJson() => JsonSerializer.Serialize(this, StudyJson.Default.QuestionWeights);
}

/// <summary>Vectors over the same rows. The indicator of those rows is always one of them.</summary>
/// <param name="Complete">The expressions that a row must have.</param>
/// <param name="Terms">Each is a product of variables, and has a vector for every combination of their categories.</param>
/// <param name="Values">The schema fields that the vectors are applied to, apart from those that a vector reads itself.</param>
internal sealed record WeightSet(string[] Complete, WeightVariable[][] Terms, int[] Values)
{
    /// <summary>The expressions that must not be 0 in a row; null for none.</summary>
    public string[]? NonZero { get; init; }

    /// <summary>The indices of further rows that are left out.</summary>
    public int[] Dropped { get; init; } = [];

    /// <summary>Whether rows were dropped at random, so that nobody knows by which ones its groups differ from others.</summary>
    public bool IsSample { get; init; }

    /// <summary>The groups in which each vector's mean is a further vector; null for none.</summary>
    public WeightGroups? Groups { get; init; }
}

/// <summary>Groups of a site's rows that have intercepts of their own.</summary>
/// <param name="Keys">The expressions whose values together name a group.</param>
/// <param name="BySize">Whether each size has its own vectors, because a random intercept weighs a group by its size.</param>
internal sealed record WeightGroups(string[] Keys, bool BySize);

/// <summary>A number or a factor.</summary>
/// <param name="Expression">Its text.</param>
/// <param name="Codes">The merged category of each original one, or -1 for none; null if they are as in the schema.</param>
/// <param name="Part">The part of a date that gives the categories, if any.</param>
internal sealed record WeightVariable(string Expression, int[]? Codes = null, DatePart? Part = null);
