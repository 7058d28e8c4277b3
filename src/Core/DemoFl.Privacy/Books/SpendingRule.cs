namespace DemoFl.Privacy;

/// <summary>An owner's privacy budget for a dataset, and the log that tracks it.</summary>
/// <param name="Book">The path of the dataset's disclosure log.</param>
/// <param name="Cap">The lifetime budget.</param>
internal sealed record SpendingRule(string Book, PrivacyBudget Cap);
