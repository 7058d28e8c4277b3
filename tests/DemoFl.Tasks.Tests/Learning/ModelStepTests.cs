using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Learning.Tests;

public sealed class ModelStepTests
{
    private static readonly ParameterLayout Normed = LayoutOf("weight", "norm.running_mean", "norm.running_var");

    [Theory]
    [InlineData(ServerMethod.Momentum)]
    [InlineData(ServerMethod.Adam)]
    [InlineData(ServerMethod.Yogi)]
    internal void Add_StoredMomentsOfBuffers_AddsTheirDeltaAsItIs(ServerMethod method)
    {
        var server = new ServerStep(method, 0.5, 0.9, 0.99, 0.001);
        var begun = Moments.Begin(server, Normed)!;
        var state = StateOf([0, 0, 1], new Moments(begun.Layout, [.. Enumerable.Repeat(4f, begun.Values.Length)]));

        var (model, _) = ModelStep.Add(state, Normed, server, new[] { 0, 120, -0.75f });

        Assert.True(model.Values.Span[0] > 0.5, "The parameter must move by its momentum.");
        Assert.Equal([120, 0.25f], model.Values[1..].ToArray());
    }

    [Fact]
    public void Apply_NegativeValues_RaisesOnlyVariancesToZero() =>
        Assert.Equal([-1, -1, 0], ModelStep.Apply(StateOf([0, 0, 1]), Normed, model => model.Fill(-1)).Values.ToArray());

    [Fact]
    public void Add_ModelOverflows_NamesTheTensor()
    {
        var state = StateOf([0, float.MaxValue, 1]);
        var refused = Assert.Throws<UnusableSumException>(() => ModelStep.Add(state, Normed, default, new[] { 0, float.MaxValue, 0 }));
        Assert.Contains("not finite in tensor 'norm.running_mean'", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("_orig_mod.layer1.0.bn.running_var", 1, 1)]
    [InlineData("bn.num_batches_tracked", 1, 0)]
    [InlineData("batch_normalization/moving_variance:0", 1, 1)]
    [InlineData("batch_stats.BatchNorm_0.var", 1, 1)]
    [InlineData("scaling.magnitude", 1, 0)]
    [InlineData("encoder.fc_mean", 0, 0)]
    [InlineData("prior.var", 0, 0)]
    [InlineData("running_mean.weight", 0, 0)]
    public void Buffers_NoList_AreRecognisedByName(string name, int buffers, int variances)
    {
        var found = LayoutOf(name).Buffers;
        Assert.Equal((buffers, variances), (found.Ranges.Count, found.Variances.Count));
    }

    [Fact]
    public void Buffers_Lists_ReplaceTheUsualNames()
    {
        var metadata = new Dictionary<string, string> { ["buffers"] = """["log_var", "ema_var", "covar"]""", ["variances"] = """["3"]""" };

        var found = new ModelBuffers(LayoutOf("running_mean", "log_var", "ema_var", "3", "covar"), metadata);

        Assert.Equal(["log_var", "ema_var", "3", "covar"], found.Names);
        Assert.Equal([2..3, 3..4], found.Variances);
    }

    [Fact]
    public void Buffers_OfALogarithmOrWithANegativeStart_AreNoVariances()
    {
        var metadata = new Dictionary<string, string> { ["buffers"] = """["log_noise_var", "raw_var", "analog_var", "running_var"]""" };
        float[] start = [0, -3, 1, -1];

        var found = new ModelBuffers(LayoutOf("log_noise_var", "raw_var", "analog_var", "running_var"), metadata, start);

        Assert.Equal([2..3, 3..4], found.Variances);
    }

    [Theory]
    [InlineData("weight")]
    [InlineData("null")]
    [InlineData("""["other"]""")]
    public void Buffers_MalformedList_IsRefused(string list) =>
        Assert.Throws<InvalidDataException>(() => new ModelBuffers(Normed, new Dictionary<string, string> { ["buffers"] = list }));

    private static ParameterLayout LayoutOf(params string[] names) => new(names.Select(name => new TensorShape(name, [1])));

    private static TrainingState StateOf(float[] model, Moments? moments = null) =>
        new(new Blob(model), 1, new ClipState(0.5, 0), moments, null);
}
