namespace DemoFl.Learning;

// Release 4 held out rows and not persons, and its runs and models keep that split. A task that holds out persons says so. Like
// the note on durations, this one is not hashed, because earlier nodes drop it.
public sealed partial class TableTask
{
    private const string DrawsPart = "heldOut";
    private const string DrawsNote = $",\"{DrawsPart}\":\"persons\"";

    /// <summary>Whether training holds out a person's rows together. Minimum counts count persons either way.</summary>
    internal bool DrawsByPerson { get; }

    internal TableTask DrawingByPerson() =>
        new(Schema, Objective.Loss, Objective.ClassWeights, IsAgreed, Scales, FilterText, drawsByPerson: true);

    internal static bool HasDrawsNote(string text) => EndsWith(Without(text, DurationsNote), DrawsNote);

    private string WithDraws(string text) => DrawsByPerson ? text.Insert(text.Length - 1, DrawsNote) : text;
}
