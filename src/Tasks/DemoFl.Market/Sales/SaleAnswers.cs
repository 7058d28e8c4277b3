namespace DemoFl.Market;

/// <summary>Type checks of participants' responses.</summary>
internal static class SaleAnswers
{
    /// <exception cref="SaleFailedException">The named participant refused, or sent another type.</exception>
    public static T Expect<T>(this SaleAnswer answer, string name)
        where T : SaleAnswer =>
        answer switch
        {
            T expected => expected,
            RefusalAnswer refusal => throw new SaleFailedException($"{name} refuses: {refusal.Reason}"),
            _ => throw new SaleFailedException($"{name} sent a response of the wrong type."),
        };
}
