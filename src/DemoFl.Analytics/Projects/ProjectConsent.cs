using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Analytics.Projects;

/// <summary>
/// An owner's approval of a project, as one of its jobs meets it. Nothing is cached, so that revoking or narrowing it holds at once. A
/// refusal is a <see cref="NoAnswerException"/> that says nothing about the rows. Thread-safe.
/// </summary>
/// <param name="terms">The announced terms.</param>
/// <param name="place">Finds the dataset's disclosure log and requests.</param>
/// <param name="run">The job's run.</param>
/// <param name="clock">Tells whether the project has ended.</param>
internal sealed class ProjectConsent(ProjectTerms terms, Func<OwnerTableSource> place, RunId run, TimeProvider clock)
{
    public ProjectTerms Terms => terms;

    /// <summary>The ID of the project's request.</summary>
    public string Id { get; } = terms.Request.Id;

    public OwnerTableSource Place => place();

    /// <summary>The project's scope at this site, if the owner's approval holds now.</summary>
    public ProjectScope RequireScope()
    {
        var approvals = Place.Approvals;
        var request = approvals.Find(terms.Request);
        if (request is not { State: RequestState.Approved } || request.Terms != terms.Text)
        {
            string note = approvals.NoteOf(terms.Request);
            throw new NoAnswerException(DenialNote.AddTo("its owner has withdrawn the project's approval", note));
        }

        var scope = terms.Scope.Within(request.Narrowed ?? terms.Scope);
        return scope.HasEndedAt(clock.GetUtcNow()) ? throw new NoAnswerException($"the project ended on {scope.Ends:O}") : scope;
    }

    /// <inheritdoc cref="OwnerBook.Charge"/>
    /// <exception cref="NoAnswerException">The approval does not hold, or a limit would be exceeded.</exception>
    public void Charge(ProjectCounts cost, string? key)
    {
        var limits = RequireScope().Limits;
        string? digest = key is null ? null : OwnerRequest.IdOf(key);
        ExactGroup.Enter(() => OwnerBook.Open(Place.Book).Charge(Id, cost, limits, digest));
    }

    /// <summary>Counts a question before anything can depend on the rows. Whether it then waits for the owner is an answer too.</summary>
    /// <param name="key">All that the answer follows from, with the version of the table.</param>
    public void ChargeQuestion(string key) => Charge(new ProjectCounts(Questions: 1), key);

    /// <summary>Whether the owner accepts this risk unasked.</summary>
    public bool Accepts(Risk? risk) => risk is Risk.Low or Risk.Medium && risk <= RequireScope().Risk;

    /// <summary>Whether a request passes without the owner. Its finding is logged first.</summary>
    public bool Passes(OwnerRequest request)
    {
        if (!Accepts(request.PassesAt))
        {
            return false;
        }

        if (request is { PassesAt: Risk.Medium, Summary.Worst.Text: var finding })
        {
            var source = Place;
            new AskedQuestion($"{run}", source.Author, request.Title, Schema: "") { Project = Id, Finding = finding }.AppendTo(source.Book);
        }

        return true;
    }

    /// <summary>The table, which opens only for the columns that the project has at this site.</summary>
    public OwnerTableSource Confine(OwnerTableSource table) =>
        table with
        {
            Project = this,
            OpenByName = null,
            Open = (schema, fields) =>
            {
                RequireColumns(schema, fields);
                return table.Open(schema, fields);
            },
        };

    /// <summary>
    /// The clause for the analyst about the earlier answers that a request concerns, or empty. It names only this project's questions,
    /// which its analysts have asked themselves.
    /// </summary>
    public string EarlierQuestionsOf(OwnerRequest request)
    {
        var source = Place;
        if (request.Concerns is not [_, ..] concerned || source.HasPrivateJobs())
        {
            return "";
        }

        var own = AskedQuestion.Read(source.Book).Where(asked => asked.Project == Id).Select(asked => asked.Text);
        string[] named = [.. own.Distinct().Where(text => concerned.Contains(Disclosure.DisclosureKeys.Source(text, isEarlier: true)))];
        return named is [] ? "" : $"; it concerns the earlier {Prose.List(named.Select(text => $"'{text}'"), limit: 2)}";
    }

    /// <summary>Returns if the project has these fields now. A task that keeps its rows between rounds calls this in each.</summary>
    public void RequireColumns(TableSchema schema, IReadOnlyList<int> fields)
    {
        if (new ProjectRows(terms, RequireScope()).ObjectionToColumns(schema, fields) is { } objection)
        {
            throw new NoAnswerException(objection);
        }
    }
}
