namespace DemoFl.Tables.Tests;

/// <summary>
/// Public datasets in several owners' formats: a schema inferred from the first file and extended by the others fits all.
/// </summary>
[Slow]
public sealed class SharedTablesTests
{
    [DataFact("tables")]
    public void Heart_FourHospitals_Agree()
    {
        var schema = Agree("heart", "disease", "cleveland.csv", "hungarian.csv", "switzerland.txt", "long-beach.csv");
        Assert.Equal("sex cp fbs exang slope thal", Categories(schema));
        Assert.Equal(["trestbps", "chol"], Asked(schema, "Is 0 a value"));
        Assert.Equal(
            ["trestbps", "chol", "fbs", "thalach", "exang", "oldpeak", "slope", "ca", "thal"],
            Asked(schema, "-9").Except(["restecg"])
        );
    }

    [DataFact("tables")]
    public void Churn_FiveOperatorsOrThreeByContract_Agree()
    {
        const string Expected =
            "gender SeniorCitizen Partner Dependents PhoneService MultipleLines InternetService OnlineSecurity OnlineBackup DeviceProtection TechSupport StreamingTV StreamingMovies "
            + "Contract PaperlessBilling PaymentMethod";
        var alike = Agree("churn", "Churn", "operator-1.csv", "operator-2.csv", "operator-3.xlsx", "operator-4.tsv", "operator-5.csv.gz");
        var apart = Agree("churn", "Churn", "by-contract/monthly.csv", "by-contract/one-year.csv", "by-contract/two-year.csv");
        Assert.Equal((Expected, Expected), (Categories(alike), Categories(apart)));
        Assert.Equal(["Month-to-month", "One year", "Two year"], apart.Fields.Single(f => f.Name == "Contract").Levels.AsEnumerable());
    }

    [DataFact("tables")]
    public void Students_TwoSchools_Agree()
    {
        var schema = Agree("students", "G3", "gp-mat.csv", "gp-por.csv", "ms-mat.csv", "ms-por.xlsx");
        Assert.Equal(
            "school sex address famsize Pstatus Mjob Fjob reason guardian schoolsup famsup paid activities nursery higher internet romantic",
            Categories(schema)
        );
    }

    [DataFact("tables")]
    public void Bike_ThreeOperatorsWithOtherMonthsAndUnits_Agree()
    {
        var schema = Agree("bike", "Rented Bike Count", "north.csv", "centre.csv", "south.csv");
        Assert.Equal("Hour Seasons Holiday Functioning Day", Categories(schema));
        Assert.Equal(FieldType.Date, schema.Fields[0].Type);
        var south = TableCheck.Of(PathOf("bike/south.csv"), schema).Mapping;
        Assert.Equal(["Dew point temperature(°C)", "Temperature(°C)"], south.Fields.Keys);
        Assert.All(south.Fields.Values, m => Assert.Equal(37, (98.6 * m.Factor) + m.Offset, 6));
        Assert.False(TableCheck.Of(PathOf("bike/north.csv"), schema).Mapping.Of("Date").MonthFirst);
    }

    private static string PathOf(string file) => Path.Combine(DataFactAttribute.PathOf("tables"), file);

    /// <summary>
    /// Checks each file against its own inferred schema. Then infers a schema from the first, extends it by the others and checks all
    /// files, including the test set.
    /// </summary>
    private static TableSchema Agree(string folder, string target, params string[] owners)
    {
        Assert.All(owners.Select(o => PathOf($"{folder}/{o}")), own =>
            Assert.Empty(TableCheck.WithRareAsMissing(own, TableDescription.Of(own, target)).Findings)
        );
        var schema = owners
            .Skip(1)
            .Aggregate(TableDescription.Of(PathOf($"{folder}/{owners[0]}"), target), (agreed, owner) =>
                SchemaExtension.Of(PathOf($"{folder}/{owner}"), agreed).Schema
            );
        Assert.All(owners.Append("test.csv"), owner => Assert.Empty(TableCheck.Of(PathOf($"{folder}/{owner}"), schema).Findings));
        return schema;
    }

    private static string Categories(TableSchema schema) =>
        string.Join(' ', schema.Inputs.Select(i => schema.Fields[i]).Where(f => f.HasLevels).Select(f => f.Name));

    private static IEnumerable<string> Asked(TableSchema schema, string about) =>
        schema.Fields.Where(f => f.Question?.Contains(about, StringComparison.Ordinal) == true).Select(f => f.Name);
}
