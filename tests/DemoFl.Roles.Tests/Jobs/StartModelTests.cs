using DemoFl.Learning;
using DemoFl.Relay;

namespace DemoFl.Jobs.Tests;

public sealed class StartModelTests : FolderTests
{
    private static readonly string[] Softmax = ["data=generated:classes=3,train=30,test=20,size=2", "model=softmax"];
    private static readonly float[] Bias = [1, 2, 3];
    private static readonly float[] Weight = [.. Enumerable.Range(0, 12).Select(i => i / 8f)];

    [Fact]
    public void Make_Start_IsTheFirstModelWhateverTheOrderOfItsTensors()
    {
        string path = Write("w", ("fc1.bias", [3], Bias), ("fc1.weight", [3, 4], Weight));
        var job = Make(path);

        Assert.Equal([.. Weight, .. Bias], job.Start.ToArray());
        Assert.Equal(["fc1.weight[3,4]", "fc1.bias[3]"], job.Parameters.Tensors.Select(t => t.ToString()));
        Assert.NotNull(job.HeldOut);
    }

    [Theory]
    [InlineData(1_000_000_001, "rounds=1", "for any job is 1000000000")]
    [InlineData(16_777_217, "epsilon=1", "with an epsilon or a schema is 16777216")]
    public void Of_ModelAboveTheLimit_IsRefusedByItsHeaderAlone(int parameters, string setting, string limit)
    {
        byte[] header = SafetensorsHeader.Encode(new ParameterLayout([new TensorShape("w", [parameters])]), null);
        File.WriteAllBytes(Folder["huge"], [.. BitConverter.GetBytes((long)header.Length), .. header]);
        var job = JobFile.Read(null, ["model=external", "evaluate=false", $"start={Folder["huge"]}", setting]);

        Assert.Contains(limit, Assert.Throws<SettingsException>(() => StartModel.Of(job)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Make_AnotherStartUnderTheSameName_IsAnotherJob()
    {
        string path = Write("w", ("fc1.bias", [3], Bias), ("fc1.weight", [3, 4], Weight));
        string text = Make(path).Text;
        Assert.Equal(text, Make(path).Text);
        Assert.Matches(" start-sha256=[0-9a-f]{64}$", text);
        Write("w", ("fc1.bias", [3], Bias), ("fc1.weight", [3, 4], [.. Weight.Reverse()]));

        Assert.NotEqual(text, Make(path).Text);
    }

    [Fact]
    public void Make_StartThatDoesNotFit_NamesEveryTensorAndBothShapes()
    {
        string path = Write("w", ("fc1.weight", [4, 3], Weight), ("head.bias", [3], Bias));
        var refusal = Assert.Throws<SettingsException>(() => Make(path));
        Assert.Equal(
            $"start: {path} does not fit the model softmax: its fc1.weight[4,3] must be fc1.weight[3,4]; it has no fc1.bias[3]; the model has no head.bias[3].",
            refusal.Message);
    }

    [Fact]
    public void Make_StartOfAnotherModel_SaysHowManyMoreDiffer()
    {
        string path = Write("w", [.. Enumerable.Range(0, 9).Select(i => ($"t{i}", new[] { 1 }, new float[1]))]);
        string message = Assert.Throws<SettingsException>(() => Make(path)).Message;
        Assert.EndsWith("; and 6 more. For the nodes' own trainers, set model to external.", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(float.NaN)]
    [InlineData(float.NegativeInfinity)]
    public void Make_StartThatIsNotFinite_IsRefused(float value)
    {
        string path = Write("w", ("fc1.bias", [3], [0, value, 0]), ("fc1.weight", [3, 4], Weight));
        Assert.Contains($"holds {value} at parameter 1", Assert.Throws<SettingsException>(() => Make(path)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Make_NoFileOrNoModelInIt_NamesTheFile()
    {
        Assert.Equal(
            $"start: there is no file {Folder["none"]}. Name a safetensors file, or use start: random.",
            Assert.Throws<SettingsException>(() => Make(Folder["none"])).Message);
        string garbage = Folder.Write("garbage", "not a model at all, but long enough to have a length");
        Assert.StartsWith($"start: {garbage}: ", Assert.Throws<InvalidDataException>(() => Make(garbage)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Make_TensorWithAnEndlessName_IsRefused() => Assert.Contains(
        "up to 256 bytes", Assert.Throws<SettingsException>(() => Make(Write("w", (new string('x', 257), [1], [0])))).Message, StringComparison.Ordinal);

    [Fact]
    public void Make_ExternalModel_TakesTensorsAndValuesFromTheFileAsTheyAre()
    {
        string path = Write("w", ("encoder.0", [2, 2], [1, 2, 3, 4]), ("scale", [], [5]));
        var job = JobFactory.Make(JobFile.Read(null, ["model=external", $"start={path}", "evaluate=false"]));

        Assert.Equal(["encoder.0[2,2]", "scale[]"], job.Parameters.Tensors.Select(t => t.ToString()));
        Assert.Equal([1f, 2f, 3f, 4f, 5f], job.Start.ToArray());
        Assert.Equal(("external", 5, null, null), (job.Rules.Training.Model, job.Rules.Training.Dimension, job.Model, job.HeldOut));
    }

    private static Job Make(string path) => JobFactory.Make(JobFile.Read(null, [.. Softmax, $"start={path}"]));

    private string Write(string name, params (string Name, int[] Shape, float[] Values)[] tensors)
    {
        Safetensors.Write(
            Folder[name], new ParameterLayout(tensors.Select(t => new TensorShape(t.Name, [.. t.Shape]))), [.. tensors.SelectMany(t => t.Values)]);
        return Folder[name];
    }
}
