namespace DemoFl.Consent;

/// <summary>A section that no grant covers.</summary>
/// <param name="Section">The section.</param>
/// <param name="Decision">The stored decision that stands against it: its own, or the denial of an ask that it repeats.</param>
internal sealed record Objection(Section Section, Decision Decision)
{
    public bool IsDenial => Decision.IsRefusal;

    /// <summary>Whether the job cannot go on.</summary>
    public bool Blocks => !Section.Ask.IsOptional || (Section.IsAwaited && !IsDenial);

    /// <summary>A refusal for the analyst, with the owner's note if she has left one.</summary>
    public string WithNote(string refusal) => DenialNote.AddTo(refusal, Decision.Note ?? "");
}

/// <summary>The answer of the <see cref="Gate"/> to a job.</summary>
/// <param name="Objections">The sections without a grant.</param>
/// <param name="Request">The one request that holds those which are undecided; null without a state folder, or if there are none.</param>
internal sealed record Verdict(Objection[] Objections, Request? Request = null)
{
    /// <summary>The first objection that stops the job; null if it may go on.</summary>
    public Objection? Blocking => Array.Find(Objections, objection => objection.Blocks);

    /// <summary>See <see cref="ProjectGrant.Watch"/>; null outside a project.</summary>
    public Func<bool>? HasProjectChanged { get; init; }

    /// <summary>Whether a blocking decision or the job's project has changed or cannot be read, so that the job should ask again.</summary>
    public bool IsOutdated()
    {
        try
        {
            return Objections.Where(objection => objection.Blocks).Any(HasChanged) || HasProjectChanged?.Invoke() == true;
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    private static bool HasChanged(Objection seen)
    {
        var now = new DecisionStore(seen.Section.Place).Find(seen.Decision.Ask.Id);
        bool isDecidedAnew = now?.State != seen.Decision.State || now.Note != seen.Decision.Note;
        return isDecidedAnew || seen.Section.IsOutdated?.Invoke() == true;
    }
}
