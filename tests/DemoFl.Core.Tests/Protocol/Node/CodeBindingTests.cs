namespace DemoFl.Protocol.Tests.Node;

public sealed class CodeBindingTests
{
    [Theory]
    [InlineData("ours", "ours", null)]
    [InlineData(null, null, null)]
    [InlineData("ours", "other", "other code, settings or data")]
    [InlineData(null, "other", "other code, settings or data")]
    [InlineData("ours", null, "does not sign the terms")]
    public void Refusal_Request_IsHeldToTheAnnouncedTerms(string? announced, string? stated, string? words)
    {
        var binding = new CodeBinding(TermsOf(announced));

        var refusal = binding.Refusal(Some.Spec() with { CodeTerms = TermsOf(stated) });

        Assert.Equal(words is null, refusal is null);
        Assert.Contains(words ?? "", refusal?.Told ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void Refusal_PlainRoundWithoutTerms_IsNull() =>
        Assert.Null(new CodeBinding(TermsOf("ours")).Refusal(Some.Spec(layout: Layout.Plain)));

    [Fact]
    public void Digest_OfARequest_DependsOnEachTerm()
    {
        Hash256?[] terms =
        [
            null,
            CodeBinding.TermsOf("", "", "", ""),
            CodeBinding.TermsOf("x", "", "", ""),
            CodeBinding.TermsOf("", "x", "", ""),
            CodeBinding.TermsOf("", "", "x", ""),
            CodeBinding.TermsOf("", "", "", "x"),
        ];
        var request = Some.Spec();

        Assert.Distinct(terms.Select(stated => (request with { CodeTerms = stated }).Digest));
    }

    private static Hash256? TermsOf(string? code) => code is null ? null : CodeBinding.TermsOf(code, plan: "", dataset: "", start: "");
}
