using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace DemoFl.Market;

/// <summary>Verified terms of a sale, with the values that every participant derives from them. Immutable.</summary>
internal sealed class Sale
{
    /// <summary>Bound on the root mean square of standardised labels.</summary>
    internal const double LabelSize = 8;

    /// <summary>The contract stores errors as integers in units of 1e-9.</summary>
    private const double ErrorUnit = 1e9;

    private readonly double[] _rows;

    private Sale(string text, SaleTerms terms, ModelRequest request, IReadOnlyDictionary<Account, OwnerConsent> consents)
    {
        Text = text;
        Terms = terms;
        Request = request;
        Consents = consents;
        Hash = SHA256.HashData(Encoding.UTF8.GetBytes(text));
        Columns = request.Columns();
        Key = new PaillierPublicKey(request.Key);
        _rows = [.. terms.Trainers.Select(t => (double)consents[t].Rows)];
        Order = OrderOf(Columns, request, consents.Values.Max(c => c.RowSize));
        Order.Check(Key, largestFirst: 1);
    }

    /// <summary>The terms as they are hashed.</summary>
    public string Text { get; }

    /// <summary>Hash of the terms, which identifies the sale in the contract.</summary>
    public ReadOnlyMemory<byte> Hash { get; }

    /// <summary>The participants and their roles.</summary>
    public SaleTerms Terms { get; }

    /// <summary>The buyer's request.</summary>
    public ModelRequest Request { get; }

    /// <summary>Each owner's consent.</summary>
    public IReadOnlyDictionary<Account, OwnerConsent> Consents { get; }

    /// <summary>Features and target.</summary>
    public ModelColumns Columns { get; }

    /// <summary>Training parameters.</summary>
    public RegressionOrder Order { get; }

    /// <summary>The buyer's public key, under which the model is encrypted.</summary>
    public PaillierPublicKey Key { get; }

    /// <summary>Number of models trained: the joint model, plus one per trainer to measure its contribution.</summary>
    public int Models => Terms.Trainers.Count + 1;

    /// <summary>The request for the owners who take part, from which their pay follows.</summary>
    internal ModelRequest AsStarted => Request.PaysByParticipants ? Request with { Owners = Consents.Count } : Request;

    /// <summary>Training parameters for these columns.</summary>
    internal static RegressionOrder OrderOf(ModelColumns columns, ModelRequest request, double rowSize) =>
        RegressionOrder.WithRamp(columns.Names.Count, request.Steps, rowSize, LabelSize);

    /// <summary>Parses and verifies terms.</summary>
    /// <exception cref="InvalidDataException">The terms are malformed, lack a valid signature, or are infeasible.</exception>
    public static Sale Parse(string text)
    {
        try
        {
            var terms = JsonSerializer.Deserialize(text, MarketJson.Default.SaleTerms)
                ?? throw new InvalidDataException("The terms are empty.");
            var request = terms.Request.Read(MarketJson.Default.ModelRequest, r => r.Buyer);
            request.Check();
            byte[] hash = terms.Request.Hash();
            OwnerConsent[] listed = [.. terms.Consents.Select(c => c.Read(MarketJson.Default.OwnerConsent, o => o.Owner))];
            if (request.HasGuarantees)
            {
                RoleDraw.Verify(terms, request, listed);
            }

            var consents = listed.ToDictionary(c => c.Owner);
            bool areForRequest = consents.Values.All(c => c.Request.Span.SequenceEqual(hash) && c.Fits(request));
            if (!areForRequest || !consents.Keys.ToHashSet().SetEquals(terms.Trainers.Concat(terms.Validators)))
            {
                throw new InvalidDataException("The terms name owners who did not agree to this request.");
            }

            int trainers = terms.Trainers.Count;
            int validators = terms.Validators.Count;
            if (trainers + validators != consents.Count || trainers < ModelRequest.FewestOwners - 1 || validators == 0)
            {
                throw new InvalidDataException("A sale needs at least two trainers and one validator, each with one role.");
            }

            return new Sale(text, terms, request, consents);
        }
        catch (Exception e) when (e is JsonException or ArgumentException or FormatException)
        {
            throw new InvalidDataException($"The terms are invalid: {e.Message}", e);
        }
    }

    /// <summary>Converts a mean squared error to the contract's integer units.</summary>
    public static long Whole(double error) => (long)Math.Round(error * ErrorUnit);

    /// <summary>Converts an error in contract units to RMSE in the target's unit.</summary>
    public double UsuallyOff(long error) => Columns.Target.Spread * Math.Sqrt(error / ErrorUnit);

    /// <summary>A trainer's fraction of a model's training rows; 0 if the model excludes it.</summary>
    /// <param name="trainer">Index among the trainers.</param>
    /// <param name="model">0 for the joint model; i + 1 for the model that measures trainer i.</param>
    public double ShareOf(int trainer, int model)
    {
        bool IsIn(int i) => model == 0 || i != model - 1;
        return IsIn(trainer) ? _rows[trainer] / _rows.Where((_, i) => IsIn(i)).Sum() : 0;
    }

    /// <summary>Whether the joint model is evaluated after this step: at the start, at the end, and evenly in between.</summary>
    internal bool IsCheckpoint(int steps) =>
        steps == 0 || steps * Request.Checks / Order.Steps > (steps - 1) * Request.Checks / Order.Steps;

    /// <summary>The checkpoint that is sold: the latest with the lowest error, or the last in a sale without guarantees.</summary>
    /// <param name="errors">Errors by ascending step, with at least one after step 0.</param>
    internal ErrorAt BestOf(IEnumerable<ErrorAt> errors)
    {
        if (!Request.HasGuarantees)
        {
            return errors.Last();
        }

        var trained = errors.Where(e => e.Steps > 0);
        return trained.MinBy(e => (e.Error, -e.Steps));
    }

    /// <summary>The published error for a sum of squared residuals. <see cref="TriangularRows"/> already sum to the mean.</summary>
    internal long ErrorOf(BigInteger squares) => JointError.Of(squares, Order);

    /// <summary>The trainers whose rows a model learns from.</summary>
    internal IEnumerable<Account> TrainersOf(int model) => Terms.Trainers.Where((_, i) => ShareOf(i, model) > 0);

    internal string NameOf(Account who) => Consents.TryGetValue(who, out var owner) ? owner.Name : Request.BuyerName;

    /// <summary>The quality threshold in the contract's units. Without a threshold, a number that no error reaches.</summary>
    internal BigInteger LargestError()
    {
        if (Request.LargestError is not { } rmse)
        {
            return BigInteger.Pow(2, 128);
        }

        return Whole(Math.Pow(rmse / Columns.Target.Spread, 2));
    }
}
