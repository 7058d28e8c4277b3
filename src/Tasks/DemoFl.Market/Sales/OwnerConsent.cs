using System.Numerics;
using System.Text.Json.Serialization;

namespace DemoFl.Market;

/// <summary>An owner's consent to a <see cref="ModelRequest"/>, with the metadata that others need about its rows.</summary>
/// <param name="Request">Hash of the request's text.</param>
/// <param name="Owner">The account that receives the payout.</param>
/// <param name="Name">The owner's self-declared name.</param>
/// <param name="Data">Salted commitment to the rows, made before roles are assigned.</param>
/// <param name="Rows">Row count, to two significant digits.</param>
/// <param name="RowSize">
/// Eigenvalue bound that limits the step size (<see cref="RegressionOrder.RowSize"/>), to two significant digits.
/// </param>
internal sealed record OwnerConsent(
    ReadOnlyMemory<byte> Request,
    Account Owner,
    string Name,
    ReadOnlyMemory<byte> Data,
    long Rows,
    double RowSize
)
{
    /// <summary>The pay that the contract must guarantee this owner, in either role.</summary>
    [JsonConverter(typeof(DecimalJson))]
    public BigInteger LeastPay { get; init; }

    /// <summary>Commitment to the owner's secret for the draw of roles; null in a sale without guarantees.</summary>
    public string? Draw { get; init; }

    /// <summary>Creates the consent of an owner with these rows.</summary>
    public static OwnerConsent Of(SignedText request, Account owner, string name, ReadOnlyMemory<byte> salt, PreparedRows rows)
    {
        double size = DemoFl.Market.RowSize.Of(RegressionOwner.Sums(rows.Rows[0].Length, rows.Rows, rows.Labels).Squares);
        return new OwnerConsent(
            request.Hash(),
            owner,
            name,
            DataHash.Of(salt.Span, rows),
            (long)Rounded(rows.Rows.Count, Math.Round),
            Rounded(size, Math.Ceiling)
        );
    }

    /// <summary>Whether a sale of this request can include the consent.</summary>
    internal bool Fits(ModelRequest request) =>
        Name is not null
        && Rows >= 1
        && RowSize > 0
        && double.IsFinite(RowSize)
        && (!request.HasGuarantees || (Draw is not null && LeastPay <= request.LargestGuarantee));

    private static double Rounded(double number, Func<double, double> how)
    {
        double unit = Math.Pow(10, Math.Floor(Math.Log10(number)) - 1);
        return how(number / unit) * unit;
    }
}
