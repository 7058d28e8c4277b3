using System.Text.Json;
using DemoFl.Cli.Commands.Drive;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Tests.Drivers;

public sealed class CallJsonTests
{
    [Fact]
    public void TextOf_DrawnBits_ReadBackTheSame()
    {
        var random = new Random(1);
        var drawn = Enumerable.Range(0, 2000).Select(_ => BitConverter.Int64BitsToDouble(random.NextInt64(long.MinValue, long.MaxValue)));
        double[] floats = [-0.0, 1, 1e15, 1e21, double.Epsilon, double.MaxValue, .. drawn.Where(double.IsFinite)];
        var total = new MapValue
        {
            ["x"] = ArrayValue.Vector(floats),
            ["whole"] = ArrayValue.Of(2.0),
            ["n"] = ArrayValue.Of(long.MinValue),
        };
        Assert.Equal(ValueFormat.ToBytes([total]), ValueFormat.ToBytes([CallJson.Arguments(Parse(CallJson.TextOf(total)))]));
    }

    [Theory]
    [InlineData("7")]
    [InlineData("[[1,2,3],[4,5,6]]")]
    [InlineData("""{"a":{"values":[[1.0,2.5]],"labels":[null,["x","y"]]},"b":[true,false]}""")]
    [InlineData("""{"":{"values":[1,2],"labels":[[10,20]]}}""")]
    public void Summed_PrintedResult_IsAnExampleOfItself(string json) => Assert.Equal(json, CallJson.TextOf(CallJson.Summed(Parse(json))));

    [Fact]
    public void Arguments_NestsOfEachKind_HaveTheirTypes()
    {
        var map = CallJson.Arguments(
            Parse("""{"mixed": [1, 2.0], "ragged": [[1], [2, 3]], "texts": ["a", null], "text": "a", "none": null}""")
        );
        Assert.Equal([1.0, 2.0], Assert.IsType<double[]>(((ArrayValue)map["mixed"]!).Elements));
        Assert.Equal([1, 2], map.List("ragged").Select(item => ((ArrayValue)item!).Elements.Length));
        Assert.Equal(new[] { "a", null }, ((ArrayValue)map["texts"]!).Elements);
        Assert.Equal("a", map.Text("text"));
        Assert.Null(map.Items["none"]);
    }

    private static JsonElement Parse(string json) => JsonElement.Parse(json);
}
