using System.Numerics;
using System.Text.Json.Serialization;

namespace DemoFl.Market;

/// <summary>What the aggregator asks of somebody who takes part in a sale.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "asks")]
[JsonDerivedType(typeof(TrainQuestion), "train")]
[JsonDerivedType(typeof(ErrorsQuestion), "errors")]
[JsonDerivedType(typeof(OpenQuestion), "open")]
[JsonDerivedType(typeof(CompleteQuestion), "complete")]
[JsonDerivedType(typeof(SumQuestion), "sum")]
[JsonDerivedType(typeof(ConfirmQuestion), "confirm")]
public abstract record SaleQuestion;

/// <summary>An owner's part of the next step of each model that it trains.</summary>
/// <param name="Models">By their numbers.</param>
public sealed record TrainQuestion(IReadOnlyDictionary<int, SealedModel> Models) : SaleQuestion;

/// <summary>A validator's errors, under masks.</summary>
/// <param name="Check">A name for this look at a model.</param>
/// <param name="Model">The model.</param>
public sealed record ErrorsQuestion(string Check, SealedModel Model) : SaleQuestion;

/// <summary>What the masked errors of all validators are, for the buyer.</summary>
/// <param name="Check">The look.</param>
/// <param name="Model">At which model, by its number.</param>
/// <param name="Steps">How far it was.</param>
/// <param name="Errors">What each validator answered, in the order of the terms.</param>
public sealed record OpenQuestion(string Check, int Model, int Steps, IReadOnlyList<ErrorsAnswer> Errors) : SaleQuestion;

/// <summary>What is missing to the sum of a validator's squared errors.</summary>
/// <param name="Check">The look.</param>
/// <param name="Answered">The signature of the answer that was opened: a validator that was asked twice has answered twice, under other masks.</param>
/// <param name="Opened">What the buyer opened, encrypted again.</param>
public sealed record CompleteQuestion(string Check, string Answered, IReadOnlyList<BigInteger> Opened) : SaleQuestion;

/// <summary>What all that is missing comes to, for the buyer.</summary>
/// <param name="Check">The look.</param>
/// <param name="Missing">What each validator answered, in the order of the terms.</param>
public sealed record SumQuestion(string Check, IReadOnlyList<CompleteAnswer> Missing) : SaleQuestion;

/// <summary>Whether the buyer found the same; then validators tell the contract.</summary>
/// <param name="Found">What came out.</param>
/// <param name="Buyer">The buyer's signature; empty where it is the buyer who is asked.</param>
public sealed record ConfirmQuestion(Findings Found, string Buyer) : SaleQuestion;
