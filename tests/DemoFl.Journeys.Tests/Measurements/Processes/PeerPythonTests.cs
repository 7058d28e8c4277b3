using DemoFl.Measurements.Processes;

namespace DemoFl.Measurements.Tests.Processes;

[Long]
public sealed class PeerPythonTests
{
    [Theory]
    [InlineData("ModuleNotFoundError: No module named 'sklearn.metrics'", "/usr/bin/python3", "install Debian's package python3-sklearn")]
    [InlineData("ModuleNotFoundError: No module named 'gmpy2'", "/usr/bin/python3", "install Debian's package python3-gmpy2")]
    [InlineData(
        "ModuleNotFoundError: No module named 'gmpy2'",
        "peers/bin/python",
        "install gmpy2 for peers/bin/python, which DEMOFL_PYTHON names"
    )]
    [InlineData("ValueError: 3", "/usr/bin/python3", "ValueError: 3")]
    public void Advice_WhatPythonSaidLast_NamesThePackage(string complaint, string program, string advice) =>
        Assert.Equal(advice, PeerPython.Advice(complaint, program));
}
