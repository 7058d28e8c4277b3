using DemoFl.Analytics.Tests.Levels;
using DemoFl.Diagnostics;
using DemoFl.Reporting;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>A model is validated on tables whose schema names, orders or measures its columns in another way.</summary>
[Slow]
public sealed class ExternalValidationTests : InMemoryFolderTests
{
    private const string Schema = """
        {"fields": [{"name": "weight", "type": "number", "unit": "kg"}, {"name": "time", "type": "number", "unit": "days"},
          {"name": "ward", "type": "string", "categories": ["medical", "surgical", "icu"]},
          {"name": "status", "type": "string", "categories": ["alive", "dead"]},
          {"name": "later", "type": "string", "categories": ["dead", "alive"]}]}
        """;

    private const string Logistic = "regression | formula=status ~ weight + ward",
        Cox = "cox | formula=Surv(time, status) ~ weight + ward";

    [Fact]
    public async Task Validate_AnOutcomeWithTheModelsCategoriesReversed_HasTheModelsEvent()
    {
        var own = await ValidateAsync(Logistic);

        var other = await ValidateAsync(Logistic, keys: " | outcome=later");

        Assert.Equal(own.Column("measures", "estimate"), other.Column("measures", "estimate"));
        Assert.Equal("later = dead", (string?)other.Details["outcomeEvent"]);
        Assert.Empty(other.Diagnostics);
    }

    [Theory]
    [InlineData(Logistic, "status == \"alive\"", "AUC")]
    [InlineData(Cox, "Surv(200 - time, status)", "C-index")]
    public async Task Validate_AScoreThatFallsWithTheRisk_Warns(string fit, string outcome, string measure)
    {
        var result = await ValidateAsync(fit, keys: $" | outcome={outcome}");

        Assert.StartsWith($"The {measure} is below 0.5", Assert.Single(result.Diagnostics.WarningTexts()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Validate_ACategoryThatTheModelLacks_IsRefused()
    {
        var refusal = await Assert.ThrowsAnyAsync<FormatException>(() => ValidateAsync(Logistic, "icu", "intensive"));

        Assert.StartsWith("The model does not know 'intensive' of 'ward'", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>With another name for the censored rows, only the events would remain.</summary>
    [Theory]
    [InlineData(Cox, "alive", "living", "the model's outcome has the category 'alive', and the schema has 'living'")]
    [InlineData(Logistic, ", \"unit\": \"kg\"", "", "Only the model's schema gives 'weight' a unit, 'kg'")]
    [InlineData(Logistic, "kg", "lb", "the model needs the unit 'kg' here, not 'lb'")]
    [InlineData("regression | formula=time ~ weight", "days", "weeks", "the model needs the unit 'days' here, not 'weeks'")]
    public async Task Validate_AnotherUnitOrNameOfTheOutcome_IsRefused(string fit, string text, string replacement, string reason)
    {
        var error = await Assert.ThrowsAnyAsync<FormatException>(() => ValidateAsync(fit, text, replacement));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("kg", "kilograms")]
    [InlineData("days", "weeks")]
    public async Task Validate_AnotherSpellingOfAUnitOrAnotherTimeScale_ChangesNothing(string text, string replacement) =>
        Assert.Equal(
            (await ValidateAsync(Cox)).Column("measures", "estimate"),
            (await ValidateAsync(Cox, text, replacement)).Column("measures", "estimate")
        );

    /// <summary>Fits a model, and validates it on the same rows after replacing a text in the schema and the tables.</summary>
    private async Task<TaskResult> ValidateAsync(string fit, string text = "kg", string replacement = "kg", string keys = "")
    {
        var random = new Random(1);
        string[] wards = ["medical", "surgical", "icu"];
        string[] rows = [.. Enumerable.Range(0, 300).Select(i => Row(random.Next(50, 100), wards[i % 3]))];
        string model = Folder.Write("fitted.json", (await Sites(line => line).AskAsync($"{fit} | level=audited")).Model);
        return await Sites(line => line.Replace(text, replacement, StringComparison.Ordinal))
            .AskAsync($"validate | fitted={model} | level=audited{keys}");

        string Row(int weight, string ward)
        {
            string status = random.Next(40, 110) < weight ? "dead" : "alive";
            return $"{weight},{random.Next(110, 160) - weight},{ward},{status},{status}";
        }

        Hospitals Sites(Func<string, string> change)
        {
            var tables = rows.Select(change).Chunk(100).Select(lines => lines.Prepend("weight,time,ward,status,later").ToArray());
            return new Hospitals(Folder, change(Schema), [.. tables]) { KeepsBooks = false };
        }
    }
}
