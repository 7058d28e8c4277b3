using DemoFl.Market;
using DemoFl.Marketplace.Desk;

namespace DemoFl.Marketplace.Tests;

public sealed class RequestQueuesTests
{
    /// <summary>Repeated to expose the race, since the requester may happen to resume first.</summary>
    [Fact]
    public async Task For_RightAfterAnAnswer_HasItsQuestionNoMore()
    {
        var key = AccountKey.Create();
        var trays = new RequestQueues();
        for (int i = 0; i < 1000; i++)
        {
            var asking = trays.PartiesOf("sale").AskAsync(key.Account, new SumQuestion("check", []), default);
            var asked = Assert.Single(await trays.ForAsync(key.Account, TimeSpan.Zero, default));
            Assert.True(trays.Answer(key.Account, asked.Id, new ForgottenAnswer()));
            Assert.Empty(await trays.ForAsync(key.Account, TimeSpan.Zero, default));
            Assert.IsType<ForgottenAnswer>(await asking);
        }
    }
}
