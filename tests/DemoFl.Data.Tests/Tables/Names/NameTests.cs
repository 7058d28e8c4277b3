namespace DemoFl.Tables.Tests.Names;

/// <summary>Matching of column names, units and categories.</summary>
public sealed class NameTests
{
    [Theory]
    [InlineData("totalCharges", "total charges")]
    [InlineData("Total_Charges ", "total charges")]
    [InlineData("customerID", "customer id")]
    [InlineData("BMIValue", "bmi value")]
    [InlineData("G3", "g3")]
    [InlineData("Größe (m²)", "größe m")]
    [InlineData("?!", "")]
    public void WordsOf_AnySpelling_AreTheSame(string name, string words) => Assert.Equal(words, string.Join(' ', NameWords.Of(name)));

    [Theory]
    [InlineData("Temperature(°C)", "Temperature", "°C")]
    [InlineData("weight [kg]", "weight", "kg")]
    [InlineData("Solar Radiation (MJ/m2)", "Solar Radiation", "MJ/m2")]
    [InlineData("Visibility (10m)", "Visibility", "10m")]
    [InlineData("age_years", "age", "years")]
    [InlineData("height in cm", "height", "cm")]
    [InlineData("height_in", "height", "in")]
    [InlineData("glucose_mg_dl", "glucose", "mg/dl")]
    [InlineData("temp_f", "temp", "f")]
    [InlineData("check_in", "check_in", null)]
    [InlineData("vitamin_c", "vitamin_c", null)]
    [InlineData("bp_min", "bp_min", null)]
    [InlineData("Payment (automatic)", "Payment (automatic)", null)]
    [InlineData("kg", "kg", null)]
    public void UnitOf_Name_IsWhatItSays(string name, string bare, string? unit) =>
        Assert.Equal(new UnitName(bare, unit), UnitName.Of(name));

    [Theory]
    [InlineData("°F", "°C", "", 98.6, 37)]
    [InlineData("lb", "kg", "", 100, 45.359237)]
    [InlineData("in", "cm", "", 70, 177.8)]
    [InlineData("m", "cm", "", 1.78, 178)]
    [InlineData("m", "10m", "", 2000, 200)]
    [InlineData("%", "share", "", 35, 0.35)]
    [InlineData("months", "years", "age", 18, 1.5)]
    [InlineData("mg/dl", "mmol/l", "glucose", 90.08, 5)]
    [InlineData("mmol/l", "mg/dl", "serum cholesterol", 5, 193.35)]
    public void Convert_RelatedUnits_GivesTheOther(string from, string to, string name, double number, double expected)
    {
        var (factor, offset) = Unit.Find(from)!.To(Unit.Find(to)!, name)!.Value;
        Assert.Equal(expected, (number * factor) + offset, 6);
    }

    /// <summary>Converting between mass and molar concentration needs exactly one known analyte.</summary>
    [Theory]
    [InlineData("mg/dl", "mmol/l", "lab value")]
    [InlineData("mg/dl", "mmol/l", "glucose to cholesterol")]
    [InlineData("kg", "cm", "size")]
    public void Convert_UnrelatedUnits_GivesNothing(string from, string to, string name) =>
        Assert.Null(Unit.Find(from)!.To(Unit.Find(to)!, name));

    [Theory]
    [InlineData("Femal", "Female", true)]
    [InlineData("One yaer", "One year", true)]
    [InlineData("from", "form", false)]
    [InlineData("Montly charges", "Monthly charges", true)]
    [InlineData("Automatci transfer", "Automatic transfer", true)]
    [InlineData("Stage I", "Stage II", false)]
    [InlineData("visit1", "visit2", false)]
    [InlineData("male", "female", false)]
    [InlineData("hypotension", "hypertension", false)]
    public void IsTypo_OneLetterOfALongWord_IsTrue(string one, string other, bool expected)
    {
        Assert.Equal(expected, Spelling.IsTypo(one, other));
        Assert.Equal(expected, Spelling.IsTypo(other, one));
    }
}
