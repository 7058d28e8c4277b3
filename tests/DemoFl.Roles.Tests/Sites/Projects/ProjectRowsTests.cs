using DemoFl.Analytics.Projects;
using DemoFl.Consent;
using DemoFl.Privacy;

namespace DemoFl.Sites.Tests.Projects;

public sealed class ProjectRowsTests
{
    private const string Schema = """
        {"fields": [{"name": "age", "type": "number"}, {"name": "consent", "type": "number"}, {"name": "hiv", "type": "number"}]}
        """;

    private const string Cohort = "consent == 1 and age > 17";

    private static readonly ProjectScope Scope = new([], [], [], DateOnly.MaxValue, Risk.Low, FreeArguments: false, new ProjectCounts());
    private static readonly ProjectRows Rows = new(new ProjectTerms("trial", "", [], 3, 3, "", Schema, Cohort, Scope), Scope);

    [Theory]
    [InlineData("consent == 1 and age > 17", true)]
    [InlineData("consent == 1 and age > 17 and hiv == 1", true)]
    [InlineData("hiv == 1 and consent == 1 and age > 17", false)]
    [InlineData("age > 17 and consent == 1", false)]
    [InlineData("consent == 1 and age > 17 or hiv == 1", false)]
    [InlineData("consent == 1", false)]
    public void Filter_IsAcceptedOnlyIfTheCohortComesFirst_AndWithinPutsItThere(string filter, bool isAccepted)
    {
        var schema = ProjectRows.SchemaOf(Schema);
        string within = ProjectRows.Within(Cohort, filter)!;

        Assert.Equal(isAccepted, Rows.ObjectionToFilter(schema, filter, derive: null) is null);
        Assert.Equal(isAccepted, within == filter);
        Assert.Null(Rows.ObjectionToFilter(schema, within, derive: null));
        Assert.Equal(within, ProjectRows.Within(Cohort, within));
    }
}
