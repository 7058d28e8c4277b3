using DemoFl.Consent;
using DemoFl.JobCode;

namespace DemoFl.Sites;

/// <summary>Words a data service for its owner, in requests and on the owner's page. None of it leaves the site.</summary>
internal static class ServiceReview
{
    /// <summary>See <see cref="RequestSummary.Persons"/>.</summary>
    private const string Persons = "A data service, whose persons nobody counts. The account's rights are the limit";

    public static string[] LinesOf(DataService service)
    {
        string database = service.Database is null ? "" : $", database {service.Database}";
        string account = service.User is null ? "" : $", as {service.User}";
        string password = service.Password is null ? "" : " It can read the password.";
        return
        [
            $"The code connects to the data service {service.Address}{database}{account}.{password}",
            "Your node cannot count persons, withhold columns or notice changed data there.",
            "The account's rights are the limit, including any way out that the service has. Use a read-only account that sees only "
                + "the data that you mean to offer.",
        ];
    }

    /// <summary>The request for a job, if its dataset is a service.</summary>
    public static JobRequest AddTo(JobRequest request, DataService? service)
    {
        if (service is null)
        {
            return request;
        }

        return request with
        {
            Summary = request.Summary! with { Persons = Persons },
            Reveals = [.. request.Reveals, .. LinesOf(service)],
        };
    }

    /// <summary>The request for a version of code or for a project, if its dataset is a service.</summary>
    public static Ask AddTo(Ask request, DataService? service)
    {
        if (service is null)
        {
            return request;
        }

        string inProject = service.AsksForEachJob
            ? "Each job on this service waits for you, also in a project. To waive that, set ask-each-job to false."
            : "A project's jobs on this service run unasked, however its data has changed, because you have set ask-each-job to false.";

        // A project's first screen says that its jobs run unasked.
        string exception = request.Kind == AskKind.Project && service.AsksForEachJob ? "Each job still waits for you. " : "";
        return request with
        {
            Summary = request.Summary! with { Persons = Persons, Also = exception + request.Summary.Also },
            Details = [.. LinesOf(service), inProject, .. request.Details],
        };
    }
}
