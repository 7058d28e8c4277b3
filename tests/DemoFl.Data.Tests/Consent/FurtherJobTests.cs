using DemoFl.Hosting.Nodes;
using DemoFl.JobCode.Tests;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Protocol;
using DemoFl.Sites;

namespace DemoFl.Consent.Tests;

public sealed class FurtherJobTests : CodeFolderTests
{
    [Fact]
    public void Training_AtANodeThatDoesNotStay_IsUnaskedOnlyForItsFirstJob()
    {
        using var owner = new DataOwner(null, Folder["state"]);
        var data = new DataSettings(new Dictionary<string, string> { [""] = "generated" }, new(), 1);
        var consent = ConsentAt(new NodeHost([], "north", owner, data, new Identity.FirstUseTrust(), null!), "north");
        var view = TrainerDataset.View(minRows: 1, keepsBook: true);
        consent.Require(OfferOf(1), view, code: null, () => null);
        consent.RequireStillApproved(OfferOf(1), view);

        var further = Assert.Throws<NodeRefusedException>(() => consent.Require(OfferOf(2), view, code: null, () => null));

        Assert.Equal(V1.HoldKind.Approval, further.Holdup!.Kind);
        Assert.True(consent.Allows(OfferOf(1)));
    }

    private static JobOffer OfferOf(uint number)
    {
        var terms = new JobTerms("external", default, 0, new ParameterLayout([new TensorShape("w", [1])]), Layout.Masked, 3, 3);
        return new JobOffer(new RunId(number), terms, new V1.JobBrief { Number = number }, Hash256.Of([(byte)number]));
    }
}
