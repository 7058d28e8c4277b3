using System.Text;

namespace DemoFl.Learning.Tests;

public sealed class TensorTypeTests
{
    [Theory]
    [InlineData("BF16", "20C0", -2.5f)]
    [InlineData("F16", "00C1", -2.5f)]
    [InlineData("F64", "00000000000004C0", -2.5f)]
    [InlineData("I64", "FDFFFFFFFFFFFFFF", -3f)]
    [InlineData("I32", "FDFFFFFF", -3f)]
    [InlineData("I16", "FDFF", -3f)]
    [InlineData("I8", "FD", -3f)]
    [InlineData("U16", "FDFF", 65533f)]
    [InlineData("U8", "FD", 253f)]
    [InlineData("BOOL", "01", 1f)]
    public void Read_ScalarOfAnotherTypeBeforeFloat32_ConvertsBoth(string dtype, string hex, float expected)
    {
        int size = hex.Length / 2;
        byte[] header = Encoding.UTF8.GetBytes(
            $$$"""
            {"w":{"dtype":"F32","shape":[1],"data_offsets":[{{{size}}},{{{size + 4}}}]},
             "n":{"dtype":"{{{dtype}}}","shape":[],"data_offsets":[0,{{{size}}}]}}
            """
        );
        using var file = new MemoryStream([
            .. BitConverter.GetBytes((long)header.Length),
            .. header,
            .. Convert.FromHexString(hex),
            .. BitConverter.GetBytes(7f),
        ]);

        var (layout, values, _) = Safetensors.Read(file);

        Assert.Equal(["n[]", "w[1]"], layout.Tensors.Select(t => t.ToString()));
        Assert.Equal([expected, 7f], values);
    }
}
