using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Analytics.Studies;

/// <summary>Refuses a question that would misread a site's columns in a way that the schema does not show.</summary>
internal static class SiteValueCheck
{
    /// <param name="study">The question.</param>
    /// <param name="table">The site's columns.</param>
    /// <exception cref="NoAnswerException">The result would be wrong.</exception>
    public static void Require(Study study, OwnerTable table)
    {
        var analysis = study.Analysis;
        var used = analysis.Variables.Concat(analysis.Propensity?.Model.Variables ?? []);
        used = study.Cohort.Filter is { } filter ? used.Append(filter) : used;
        if (UtcTimes.FindMisread(analysis.Schema, table.FieldsInUtc, used) is { } field)
        {
            throw new NoAnswerException(UtcTimes.Told(field));
        }
    }
}
