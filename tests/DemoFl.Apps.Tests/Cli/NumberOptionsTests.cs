namespace DemoFl.Cli.Tests;

/// <summary>No option reads a mistyped number as another one.</summary>
public sealed class NumberOptionsTests
{
    [Theory]
    [InlineData("market serve", "--welcome", "1,5")]
    [InlineData("market serve", "--welcome", "2-")]
    [InlineData("stats histogram", "--epsilon", "0,5")]
    [InlineData("stats histogram", "--to", "1,500")]
    [InlineData("privacy book", "--delta", "0,001")]
    public void Parse_CommaOrTrailingSign_IsRefused(string command, string option, string text)
    {
        string refusal = $"{option} {text} is not a number. Write it with a decimal point and no commas, as in 1500.5.";
        Assert.Contains(refusal, ErrorsOf(text));
        Assert.DoesNotContain(ErrorsOf("0.5"), error => error.Contains(option, StringComparison.Ordinal));

        string[] ErrorsOf(string value) => [.. CommandLine.Parse([.. command.Split(' '), option, value]).Errors.Select(e => e.Message)];
    }
}
