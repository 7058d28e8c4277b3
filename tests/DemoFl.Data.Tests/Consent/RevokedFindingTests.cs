using DemoFl.Sites.Tests.Projects;

namespace DemoFl.Consent.Tests;

public sealed class RevokedFindingTests
{
    [Fact]
    public async Task AdoptedSites_AnswerAStudy_UntilAnOwnerRevokesThem()
    {
        await using var service = await TrialProject.StartAsync(sites: 4, new OwnerPolicy { Subjects = ["regression"] });
        string[] question = ["project=none", "task=regression", $"schema={service.Folder["schema.json"]}", "columns=age"];
        string[] toAll = [.. question, "sites=east,north,south,west"];
        await service.AskAsync([.. question, "sites=east,north,south"]);
        await service.FailureAsync(await service.SubmitAsync(toAll), "the set of sites has changed");
        await Polling.UntilAsync(() => service.Pending.Length == service.Sites.Length);
        Array.ForEach(service.Pending, request => request.Approve());
        await service.AskAsync(toAll);

        service.RequestsAt("north").Single(request => request.Ask.Kind == AskKind.Sites).Revoke();

        await service.FailureAsync(await service.SubmitAsync(toAll), "its owner has withdrawn an approval that the job needs");
    }

    [Fact]
    public async Task Filter_ThatAProjectWouldPass_WaitsOnceItsOwnerHasRevokedIt()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("risk=medium", "work=training");
        string[] training = ["model=linear", "solver=sgd", "rounds=1", "where=age >= 40"];
        var filter = new Ask(AskKind.Filter, "where: age >= 40\n", "A filter");
        await service.AskAsync(training);
        var decisions = OwnerFiles.Beside(service.Folder["north.csv.book"]);
        decisions.Submit(filter);
        decisions.Decide(filter, RequestState.Approved);

        decisions.Decide(filter, RequestState.Pending);

        await service.UntilWaitingAsync(await service.SubmitAsync(training), "north (it waits for its owner's approval");
    }
}
