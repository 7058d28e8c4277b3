namespace DemoFl.Wire.Tests;

public sealed class CodeTermsTests
{
    [Fact]
    public void Of_JobsThatTellTheCodeAnythingElse_Differ()
    {
        Action<V1.Job>[] changes =
        [
            _ => { },
            job => job.Model = "other",
            job => job.Subject = "evaluate",
            job => job.FrozenFingerprint = "other",
            job => job.Noise = new() { Unit = 1 },
            job => job.StartIsTrained = true,
            job => job.KnowsGivenKeys = true,
            job => job.GivenKeys.Add("compress"),
            job => job.AveragingKeys.Add("compress"),
            job => job.Tensors[0].Name = "v",
            job => job.Tensors[0].Dimensions.Add(1),
        ];

        var terms = changes.Select(change =>
        {
            var job = new V1.Job { CodeSha256 = "code", Tensors = { new V1.Tensor { Name = "w" } } };
            change(job);
            return CodeTerms.Of(job);
        });

        Assert.Equal(changes.Length, terms.Distinct().Count());
    }
}
