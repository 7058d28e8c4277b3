using DemoFl.Consent;
using DemoFl.Privacy;

namespace DemoFl.Analytics.BySite;

/// <summary>The owner of a table or of a trainer's data, who sees the site's own figures and decides whether they leave.</summary>
/// <param name="Name">The site's name.</param>
internal sealed record SiteOwner(string Name)
{
    /// <summary>The policy's decision for all jobs; null to ask about each.</summary>
    public bool? Consents { get; init; }

    /// <summary>Locates the dataset's disclosure log; null if it has none, so that nothing is stored and nobody can be asked.</summary>
    public Func<string>? Book { get; init; }

    /// <summary>The dataset, as messages name it.</summary>
    public string Data { get; init; } = Name;

    /// <inheritdoc cref="OwnerTableSource.Gate"/>
    public Gate Gate { get; init; } = Gate.Silent;

    /// <summary>See <see cref="ConsentPlace.Name"/>.</summary>
    private string PlaceName { get; init; } = Name;

    /// <inheritdoc cref="OwnerTableSource.Tell"/>
    public Action<string> Tell { get; init; } = _ => { };

    /// <summary>The request to reveal the site's own figures. No other approval covers them.</summary>
    /// <param name="terms">Lines that identify the question or model, and the set of sites.</param>
    /// <param name="title">The question in one line.</param>
    /// <param name="persons">See <see cref="RequestSummary.Persons"/>.</param>
    /// <param name="columns">The columns that are used, if they are known.</param>
    public static Ask RequestOf(string terms, string title, string persons, string[] columns)
    {
        var finding = new RequestFinding(
            Risk.Medium,
            "Your site can be compared with the others by name. Other sites' rows no longer hide yours, so two answers that differ by "
                + "one of your persons can expose them.",
            "Approve if you would publish your site's own figures. The pooled result does not depend on it."
        );
        return new Ask(AskKind.Figures, terms, title)
        {
            Summary = new RequestSummary(finding, persons, columns)
            {
                Answers = "The analyst, the server's users and the other sites get your site's own figures, if every owner consents.",
            },
            Details =
            [
                "A figure that rests on too few persons at any site is withheld for all sites.",
                "Only a project's job waits for this. Your approval holds for the same question and sites, until you revoke it.",
            ],
        };
    }

    /// <summary>The same owner, for a table.</summary>
    public SiteOwner Of(OwnerTableSource table) =>
        this with
        {
            Book = table.KeepsBook ? () => table.Book : null,
            Data = table.Path,
            PlaceName = table.PlaceName ?? Path.GetFullPath(table.Path),
            Gate = table.Gate,
            Tell = table.Tell,
        };

    /// <summary>The section for a job's request; null if the policy has decided, or nobody can be asked.</summary>
    public Section? SectionOf(Ask figures)
    {
        var ofJob = figures with { Author = Gate.Author, Purpose = Gate.Purpose };
        return Consents is null && Book is not null ? new Section(ConsentPlace.OfDataset(PlaceName, Book()), ofJob) : null;
    }

    /// <summary>The decision of the policy or of the owner. An undecided request is left for the owner.</summary>
    public SiteConsent Decide(Ask figures)
    {
        if (SectionOf(figures) is not { } section)
        {
            return Consents == true ? SiteConsent.Given : SiteConsent.Denied;
        }

        return Gate.Decide(section).Objections switch
        {
            [] => SiteConsent.Given,
            [{ IsDenial: true }] => SiteConsent.Denied,
            _ => SiteConsent.Pending,
        };
    }
}
