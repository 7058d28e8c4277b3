using System.Numerics;
using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace DemoFl.Market;

/// <summary>An answer to a <see cref="SaleQuestion"/>.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "says")]
[JsonDerivedType(typeof(TrainAnswer), "trained")]
[JsonDerivedType(typeof(ErrorsAnswer), "errors")]
[JsonDerivedType(typeof(OpenAnswer), "opened")]
[JsonDerivedType(typeof(CompleteAnswer), "completed")]
[JsonDerivedType(typeof(SumAnswer), "sum")]
[JsonDerivedType(typeof(ConfirmAnswer), "confirmed")]
[JsonDerivedType(typeof(ForgottenAnswer), "forgotten")]
[JsonDerivedType(typeof(RefusalAnswer), "refused")]
[JsonDerivedType(typeof(AttestAnswer), "attested")]
[JsonDerivedType(typeof(DrawAnswer), "drawn")]
[JsonDerivedType(typeof(DoneAnswer), "done")]
internal abstract record SaleAnswer;

/// <summary>The witness's signature on the next model.</summary>
internal sealed record AttestAnswer(ModelSignature Origin) : SaleAnswer;

/// <summary>An owner's secret for the draw of roles.</summary>
internal sealed record DrawAnswer(string Secret) : SaleAnswer;

/// <summary>The participant is ready, has paid or has accepted.</summary>
internal sealed record DoneAnswer : SaleAnswer;

/// <summary>A trainer's encrypted contributions to the next models, by model index.</summary>
internal sealed record TrainAnswer(IReadOnlyDictionary<int, SealedModel> Models) : SaleAnswer;

/// <summary>Masked, encrypted residuals. The buyer decrypts them only with the validator's signature.</summary>
internal sealed record ErrorsAnswer(IReadOnlyList<BigInteger> Values, string Signature) : SaleAnswer;

/// <summary>Each validator's masked residuals, decrypted with a proof.</summary>
internal sealed record OpenAnswer(IReadOnlyList<Opening> Errors) : SaleAnswer;

/// <summary>The encrypted correction term that unmasks a sum of squares, signed by the validator.</summary>
internal sealed record CompleteAnswer(BigInteger Missing, string Signature) : SaleAnswer;

/// <summary>The sum of all validators' correction terms, decrypted with a proof.</summary>
internal sealed record SumAnswer(Opening Sum) : SaleAnswer;

/// <summary>Confirms the results. The buyer's signature proves this to others.</summary>
internal sealed record ConfirmAnswer(string Signature) : SaleAnswer;

/// <summary>The participant restarted during this evaluation, which must be repeated.</summary>
internal sealed record ForgottenAnswer : SaleAnswer;

/// <summary>A refusal with its reason.</summary>
internal sealed record RefusalAnswer(string Reason) : SaleAnswer;

/// <summary>A sale's validation errors, in units of 1e-9 (<see cref="Sale.Whole"/>).</summary>
/// <param name="First">The mean squared error of predicting the mean.</param>
/// <param name="Last">The mean squared error of the checkpoint that is sold.</param>
/// <param name="Others">Per trainer, the leave-one-out error.</param>
internal sealed record Findings(long First, long Last, IReadOnlyList<long> Others)
{
    /// <summary>The message that the buyer signs.</summary>
    internal string TextFor(Sale sale) => $"findings {Convert.ToHexStringLower(sale.Hash.Span)} {First} {Last} {string.Join(' ', Others)}";
}

/// <summary>Messages that validators sign, so that the buyer cannot be used as a decryption oracle.</summary>
internal static class SignedNumbers
{
    /// <summary>Binds masked residuals to their model and step, so that the server cannot pass one model off as another.</summary>
    public static string OfErrors(Sale sale, string check, int model, int steps, IReadOnlyList<BigInteger> values) =>
        TextOf("errors", sale, check, [model, steps, .. values]);

    /// <summary>Binds a correction term to its masks and input ciphertexts.</summary>
    public static string OfCorrection(Sale sale, CompleteQuestion question, BigInteger missing) =>
        TextOf("missing", sale, $"{question.Check} {question.Answered}", [missing, .. question.Opened]);

    public static string TextOf(string what, Sale sale, string check, IReadOnlyList<BigInteger> numbers) =>
        $"{what} {Convert.ToHexStringLower(sale.Hash.Span)} {check} {HashOf(numbers)}";

    public static string HashOf(IReadOnlyList<BigInteger> numbers)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var number in numbers)
        {
            byte[] bytes = number.ToByteArray();
            hash.AppendData(BitConverter.GetBytes(bytes.Length));
            hash.AppendData(bytes);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
