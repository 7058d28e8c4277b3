namespace DemoFl.Consent.Tests.Histories;

/// <summary>One version of an ask, as the model knows it.</summary>
/// <param name="Kind">Its kind, as stored files name it.</param>
/// <param name="Terms">Tells the asks of one kind apart.</param>
/// <param name="Table">The version of the table; 0 for an ask that holds for any.</param>
/// <param name="Findings">The number of its findings.</param>
internal sealed record Want(string Kind, string Terms, int Table = 0, int Findings = 0)
{
    public static readonly Want Person = new("person", "id");

    public string Name => $"{Kind} {Terms}";

    public bool IsOptional => Kind is "figures" or "person";

    public bool IsFinding => Kind is "reading" or "filter" or "sites" or "question" or "cohort" or "guarantee";
}

/// <summary>An ask of one job, which either waits for the decision or ends without it.</summary>
internal sealed record Need(Want Want, bool IsAwaited);

internal enum JobForm
{
    /// <summary>Needs an approval of the job and of its code.</summary>
    Method,
    Plan,
    PlanWithFigures,

    /// <summary>Joins unasked, and needs the approval of two findings in its round.</summary>
    Query,
}

/// <summary>A job outside a project. Jobs with the same variant share their code, their plan or their filter.</summary>
/// <param name="Number">Its number in the queue.</param>
/// <param name="Form">The asks that it has.</param>
/// <param name="Variant">0 or 1.</param>
/// <param name="Waits">Whether it also waits in its rounds, and for own figures.</param>
internal sealed record DrawnJob(uint Number, JobForm Form, int Variant, bool Waits)
{
    public string Run => $"run{Number}";

    /// <param name="table">The version of the table.</param>
    /// <param name="findings">The number of findings in a plan.</param>
    /// <param name="announcement">1 if the server has announced other terms and code under the job's number, otherwise 0.</param>
    public Need[] AtJoin(int table, int findings, int announcement)
    {
        var job = new Need(new Want("job", $"{Number}-{announcement}"), IsAwaited: true);
        var code = new Need(new Want("code", $"{Variant ^ announcement}"), IsAwaited: true);
        var plan = new Need(new Want("plan", $"{Variant}", table, findings), IsAwaited: true);
        var figures = new Need(new Want("figures", $"{Variant}", table), Waits);
        return Form switch
        {
            JobForm.Method => [job, code],
            JobForm.Plan => [plan],
            JobForm.PlanWithFigures => [plan, figures],
            _ => [],
        };
    }

    /// <param name="sites">The set of sites; 0 for the one that the owner knows.</param>
    /// <param name="kind">The kind of the finding that all queries share.</param>
    public Need[] InRound(int sites, string kind)
    {
        List<Want> wants = Form == JobForm.Query ? [new(kind, "dose"), new("filter", $"{Variant}")] : [];
        if (sites > 0)
        {
            wants.Add(new Want("sites", $"{sites}"));
        }

        return [.. wants.Select(want => new Need(want, Waits))];
    }
}
