using DemoFl.Tables.Tests.Schemas;

namespace DemoFl.Tables.Tests.Checking;

/// <summary>Validation of an owner's file against the shared schema: proposals and findings.</summary>
public sealed class TableCheckTests : FolderTests
{
    private static readonly TableSchema Schema = SchemaTests.Parse(
        """
        {
          "fields": [
            {"name": "patient", "type": "string"},
            {"name": "Body Temperature", "type": "number", "unit": "°C", "constraints": {"minimum": 30, "maximum": 45}},
            {"name": "glucose (mmol/l)", "type": "number", "constraints": {"minimum": 1, "maximum": 50}},
            {"name": "monthlyCharges", "type": "number", "constraints": {"minimum": 0, "maximum": 500}},
            {"name": "Contract", "type": "string", "categories": ["Month-to-month", "One year", "Two years"]},
            {"name": "sex", "type": "string", "categories": ["Female", "Male"]},
            {"name": "visit", "type": "date"},
            {"name": "sick", "type": "boolean"}
          ],
          "primaryKey": "patient", "target": "sick"
        }
        """
    );

    private const string Heading = "Body Temperature,glucose (mmol/l),monthlyCharges,Contract,sex,visit,sick";

    [Fact]
    public void Of_FileAsTheSchemaHasIt_NeedsNothing()
    {
        var check = Check(Heading, 20, i => $"{36 + (i / 10d)},5.5,20,one YEAR,female,2026-01-{i + 1:00},{(i == 3 ? "" : i % 2)}");
        Assert.Equal((true, 20, 1), (check.Fits, check.Rows, check.WithoutTarget));
        Assert.Empty(check.Proposals);
        Assert.Equal(TableMapping.None.ToJson(), check.Mapping.ToJson());
    }

    [Fact]
    public void Of_OtherNamesUnitsAndAnswers_ProposesAMappingThatFits()
    {
        static string Contract(int i) =>
            i switch
            {
                7 => "One yaer",
                8 => "Two yeras",
                _ => i % 2 == 0 ? "Month" : "Two years",
            };

        static FormattableString Row(int i)
        {
            double temperature = i % 4 == 0 ? -99 : 97.7 + (i % 20 / 10d);
            int glucose = i % 9 == 0 ? -9 : 80 + i;
            string charges = i == 5 ? "unknown" : $"{i}";
            string ill = i % 2 == 0 ? "ja" : "nein";
            string gender = i % 3 == 0 ? "m" : "weiblich";
            return $"{temperature};{glucose};{charges};{ill};{Contract(i)};{gender};{(i % 12) + 1}/{(i % 28) + 1}/2026;x";
        }

        string path = Folder.Write(
            "table.csv",
            Rows.Of("Temperature body [°F];glucose_mg_dl;charges per month;ill;Contarct;gender;visit;ward", 90, Row)
        );
        string mapping = Folder.Write(
            "given.json",
            """{"fields": {"monthlyCharges": {"column": "charges per month"}, "sick": {"column": "ill"}}}"""
        );
        var check = TableCheck.Of(path, Schema, TableMapping.Read(mapping));
        Assert.Equal(
            """
            Body Temperature: column 'Temperature body [°F]' (the same words in another order)
            Body Temperature: times 0.555556, minus 17.7778 (°F to °C)
            Body Temperature: '-99' means missing (below the minimum of 30, and the same in 23 rows)
            glucose (mmol/l): column 'glucose_mg_dl' (the same words, and another unit)
            glucose (mmol/l): times 0.055506 (mg/dl to mmol/l)
            glucose (mmol/l): '-9' means missing (below the minimum of 1, and the same in 10 rows)
            monthlyCharges: 'unknown' means missing (a missing-value marker)
            Contract: column 'Contarct' (a typing error)
            Contract: 'Month' is 'Month-to-month' (a unique prefix; in 44 rows)
            Contract: 'One yaer' is 'One year' (a typing error; in 1 row)
            Contract: 'Two yeras' is 'Two years' (a typing error; in 1 row)
            sex: column 'gender' (synonyms)
            sex: 'm' is 'Male' (a unique prefix; in 30 rows)
            sex: 'weiblich' is 'Female' (a synonym; in 60 rows)
            visit: the month comes first (other dates of the column show it)
            sick: 'ja' is 'yes' (a synonym; in 45 rows)
            sick: 'nein' is 'no' (a synonym; in 45 rows)
            """.ReplaceLineEndings("\n"),
            string.Join('\n', check.Proposals.Select(p => $"{p.Field}: {p.What} ({p.Why})"))
        );
        Assert.Equal((true, "ward"), (check.Fits, string.Join(',', check.Unused)));

        // With the saved mapping, nothing is left to propose.
        var again = TableCheck.Of(path, Schema, TableMapping.Read(Folder.Write("mapping.json", check.Mapping.ToJson())));
        Assert.True(again.Fits);
        Assert.Empty(again.Proposals);
    }

    [Fact]
    public void Of_WhatOnlyTheOwnerKnows_IsListedWithWhatToDo()
    {
        static FormattableString Row(int i)
        {
            double temperature = 97.7 + (i % 20 / 10d);
            int glucose = i == 4 ? 900 : 5;
            string charges = i == 2 ? "much" : "20";
            string contract = i % 2 == 0 ? "Ten years" : "One year";
            return $"{temperature},{glucose},{charges},{contract},{(i % 2) + 1},01/02/2026,{(i % 2) + 1}";
        }

        var check = Check("temperature,glucose (mmol/l),monthlyCharges,Contract,sex,visit,sick", 40, Row);
        Assert.False(check.Fits);
        Assert.Empty(check.Proposals);
        Assert.Equal(
            """
            There is no column 'Body Temperature', and none is like it ('temperature' is not used): name it in MAPPING, as "column".
            'glucose (mmol/l)' has '900' in line 6, above the maximum of 50: correct it, put it into MAPPING as "missing", or have the bounds widened by `demofl data describe FILE --with SCHEMA`.
            'monthlyCharges' has 'much' in line 4, which is not a number: correct it, or put it into MAPPING as "missing".
            'Contract' has 'Ten years' in 20 rows, which matches no category (Month-to-month, One year, Two years): map it in MAPPING as "codes", or have it added to the schema by `demofl data describe FILE --with SCHEMA`.
            'sex' has '1' in 20 rows and '2' in 20 rows, but its categories are Female, Male: which is which? Say so in MAPPING: "codes": {"1": "...", "2": "..."}.
            'visit' has '01/02/2026' in 40 rows, and no date shows whether the day or the month comes first: say so in MAPPING: "dates": "day-first" or "month-first".
            'sick' has '2' in 20 rows, but its categories are no, yes: which is which? Say so in MAPPING: "codes": {"1": "...", "2": "..."}.
            """.ReplaceLineEndings("\n"),
            string.Join('\n', check.Findings.Select(f => f.Text))
        );
    }

    /// <summary>Magnitude alone suggests another unit, so the check asks instead of proposing.</summary>
    [Theory]
    [InlineData("height", "cm", 100, 250, 1.5, "Is it in m? Then say so in MAPPING: \"factor\": 100.")]
    [InlineData(
        "temperature",
        "°C",
        30,
        45,
        97,
        "Is it in °F? Then say so in MAPPING: \"factor\": 0.555555555555556, \"offset\": -17.7777777777778."
    )]
    [InlineData("chol", null, 50, 800, 4.2, "Is it in mmol/l? Then say so in MAPPING: \"factor\": 38.67.")]
    [InlineData("humidity", "%", 2, 100, 0.4, "Is it in shares of 1? Then say so in MAPPING: \"factor\": 100.")]
    public void Of_NumbersOfAnotherSize_AsksForTheUnit(
        string name,
        string? unit,
        double minimum,
        double maximum,
        double first,
        string question
    )
    {
        var field = new SchemaField(name, FieldType.Number)
        {
            Unit = unit,
            Minimum = minimum,
            Maximum = maximum,
        };
        var check = TableCheck.Of(
            Folder.Write("table.csv", Rows.Of($"{name},b", 30, i => $"{first + (i / 100d)},1")),
            new TableSchema([field])
        );
        Assert.EndsWith(question, Assert.Single(check.Findings).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_UnitsThatNothingConverts_AsksForTheFactor()
    {
        var schema = new TableSchema([new SchemaField("lab value (mmol/l)", FieldType.Number)]);
        string path = Folder.Write("table.csv", Rows.Of("lab value (mg/dl),b", 20, i => $"{i},1"));
        Assert.Contains(
            "is in mmol/l, and 'lab value (mg/dl)' in mg/dl: say in MAPPING",
            Assert.Single(TableCheck.Of(path, schema).Findings).Text,
            StringComparison.Ordinal
        );
        string mapping = Folder.Write(
            "mapping.json",
            """{"fields": {"lab value (mmol/l)": {"column": "lab value (mg/dl)", "factor": 0.1}}}"""
        );
        Assert.True(TableCheck.Of(path, schema, TableMapping.Read(mapping)).Fits);
    }

    /// <summary>A frequent value that resembles a category is a separate category.</summary>
    [Fact]
    public void Of_FrequentCategoryLikeAnother_IsNoTypo()
    {
        var schema = new TableSchema([new SchemaField("movement", FieldType.Category) { Levels = ["adduction"] }]);
        var check = TableCheck.Of(
            Folder.Write("table.csv", Rows.Of("movement,b", 40, i => $"{(i % 2 == 0 ? "abduction" : "adduction")},1")),
            schema
        );
        Assert.Empty(check.Proposals);
        Assert.Contains("'abduction' in 20 rows, which matches no category", Assert.Single(check.Findings).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_ZeroBelowTheMinimum_IsAskedAboutAndNotProposedAsMissing()
    {
        var schema = new TableSchema([new SchemaField("dose", FieldType.Number) { Minimum = 10 }]);
        var check = TableCheck.Of(Folder.Write("table.csv", Rows.Of("dose,b", 60, i => $"{(i % 3 == 0 ? 0 : 50 + i)},1")), schema);
        Assert.Empty(check.Proposals);
        Assert.Contains(
            "'0' in 20 rows, below the minimum of 10: a value, or",
            Assert.Single(check.Findings).Text,
            StringComparison.Ordinal
        );
    }

    /// <summary>-1 between -1.5 and -0.9 is a value; the outlier -9 is a missing-value code.</summary>
    [Fact]
    public void Of_CodesAmongHonestNumbers_AreToldApart()
    {
        var schema = new TableSchema([new SchemaField("oldpeak", FieldType.Number) { Minimum = 0, Maximum = 10 }]);
        string[] cells = ["-9", "-9", "-1.5", "-1", "-0.9", "2", "3"];
        var check = TableCheck.Of(Folder.Write("table.csv", Rows.Of("oldpeak,b", 70, i => $"{cells[i % 7]},1")), schema);
        Assert.Equal("'-9' means missing", Assert.Single(check.Proposals).What);
        Assert.Contains(
            "'-1.5' in 10 rows, '-1' in 10 rows and '-0.9' in 10 rows, below the minimum of 0",
            Assert.Single(check.Findings).Text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Of_FileWithoutTheTarget_SaysThatNobodyTrainsOnIt()
    {
        var check = Check("Body Temperature,glucose (mmol/l),monthlyCharges,Contract,sex,visit", 5, i =>
            $"36,5,2{i},One year,Male,2026-01-01"
        );
        Assert.Equal(
            "There is no column 'sick', which is the target: say in MAPPING which it is. New rows to be predicted need none.",
            Assert.Single(check.Findings).Text
        );
        Assert.Equal(
            "No row has a value of 'sick', which is the target.",
            Assert.Single(Check(Heading, 5, i => $"36,5,2{i},One year,Male,2026-01-01,").Findings).Text
        );
        Assert.Contains("There are no rows", Assert.Single(Check(Heading, 0, i => $"{i}").Findings).Text, StringComparison.Ordinal);
    }

    /// <summary>Thousands of violations in one column do not hide those of another.</summary>
    [Fact]
    public void Of_ColumnWithThousandsOfErrors_StillNamesTheOthers()
    {
        var schema = new TableSchema([
            new SchemaField("a", FieldType.Number) { Maximum = 10 },
            new SchemaField("b", FieldType.Number) { Maximum = 10 },
        ]);
        var check = TableCheck.Of(Folder.Write("table.csv", Rows.Of("a,b", 5_000, i => $"{i + 20},{(i == 4_500 ? 70 : 1)}")), schema);
        Assert.Equal(["a", "b"], check.Findings.Select(f => f.Field));
    }

    private TableCheck Check(string heading, int count, Func<int, FormattableString> row) =>
        TableCheck.Of(Folder.Write("table.csv", Rows.Of(heading, count, row)), Schema);
}
