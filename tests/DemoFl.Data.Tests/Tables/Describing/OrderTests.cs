using Apache.Arrow;
using Apache.Arrow.Types;
using DemoFl.Tables.Tests.Formats;
using DemoFl.Tables.Tests.Values;

namespace DemoFl.Tables.Tests.Describing;

/// <summary>The order, labels and event of categories.</summary>
public sealed class OrderTests : ValueTests
{
    [Theory]
    [InlineData("LIVING", "DECEASED")]
    [InlineData("0:LIVING", "1:DECEASED")]
    [InlineData("1:alive", "0:dead")]
    [InlineData("0:ALIVE OR DEAD TUMOR FREE", "1:DEAD WITH TUMOR")]
    [InlineData("alive with disease", "dead of disease")]
    [InlineData("alive without disease", "alive with disease")]
    [InlineData("survived", "did not survive")]
    [InlineData("survivor", "nonsurvivor")]
    [InlineData("discharged", "died")]
    [InlineData("censored", "event")]
    [InlineData("censored", "uncensored")]
    [InlineData("censored", "fracture")]
    [InlineData("no relapse", "relapse")]
    [InlineData("relapse-free, alive", "relapsed, alive")]
    [InlineData("no evidence of disease, alive", "alive with disease")]
    [InlineData("alive, free of disease", "dead")]
    [InlineData("alive", "no longer alive")]
    [InlineData("DiseaseFree", "Recurred/Progressed")]
    [InlineData("stroke-free", "stroke")]
    [InlineData("healthy", "not healthy")]
    [InlineData("control", "case")]
    [InlineData("ER negative", "ER positive")]
    [InlineData("nein", "ja")]
    [InlineData("lebend", "verstorben")]
    [InlineData("vivant", "décédé")]
    public void EventByWords_ClearPair_IsTheEventInEitherOrder(string other, string happened) =>
        Assert.Equal((1, 0), (Field($"{other}|{happened}").EventByWords, Field($"{happened}|{other}").EventByWords));

    [Theory]
    [InlineData("died|relapsed")]
    [InlineData("alive|lost")]
    [InlineData("success|failure")]
    [InlineData("control|drug")]
    [InlineData("F|M")]
    [InlineData("1|2")]
    [InlineData("dead|unknown")]
    [InlineData("alive|dead|lost")]
    [InlineData("Live birth|No live birth")]
    [InlineData("No remission|Remission")]
    public void EventByWords_UnclearWords_IsNull(string categories) => Assert.Null(Field(categories).EventByWords);

    [Theory]
    [InlineData("<18|18-34|35 to 64|65+")]
    [InlineData("under 9|9-17|18 and over")]
    [InlineData("(0, 5]|(5, 10]|(10, 100]")]
    [InlineData("$900-$4,999|$5,000-$19,999|>$20,000")]
    [InlineData("Under 18 years|18-64|65+")]
    [InlineData("<2500|2500-3999|≥4000 g")]
    [InlineData("<50k|50k-100k|100k-1M|>1M")]
    [InlineData("placebo|5 mg|20 mg|0.1 g")]
    [InlineData("I|II|IIIA|IIIB|IV|IX")]
    [InlineData("Stage 2|Stage 3|Stage 10")]
    [InlineData("T1|T2a|T2b|T4")]
    [InlineData("none|mild|moderate|severe")]
    [InlineData("low risk|intermediate risk|high risk")]
    public void Describe_Scale_IsAscendingAndOrdered(string categories)
    {
        string reversed = string.Join('|', categories.Split('|').Reverse());
        var field = Describe(Column(reversed, 12)).Fields[0];
        Assert.Equal(categories, string.Join('|', field.Levels));
        Assert.True(field.IsOrdered && Field(reversed).IsOrdered);
    }

    [Theory]
    [InlineData("I|III|II")]
    [InlineData("poor|good")]
    [InlineData("1.000-1.999 €|<500 €|500-999 €")]
    [InlineData("I|II|unknown")]
    [InlineData("site 1|site 2|site 3")]
    [InlineData("5 mg|10 ml|20 mg")]
    [InlineData("T1|N2|T3")]
    public void IsOrdered_NoScaleAsListed_IsFalse(string categories) => Assert.False(Field(categories).IsOrdered);

    [Theory]
    [InlineData("DECEASED|LIVING", "LIVING|DECEASED", false)]
    [InlineData("B|A", "A|B", true)]
    [InlineData("site 10|unknown|site 2|zoo", "site 2|site 10|zoo|unknown", false)]
    public void Describe_Target_HasTheEventSecondOrAsks(string cells, string expected, bool asks)
    {
        var field = TableDescription.Of(Column(cells, 12), "x").Fields[0];
        Assert.Equal(
            (expected, asks),
            (string.Join('|', field.Levels), field.Question?.Contains("the event?", StringComparison.Ordinal) == true)
        );
    }

    [Theory]
    [InlineData("I|III", "II|IV", "I|II|III|IV")]
    [InlineData("III|I", "II", "III|II|I")]
    [InlineData("died", "survived", "survived|died")]
    [InlineData("south|north", "east", "south|north|east")]
    public void Extend_NewCategories_TakeTheirPlaces(string listed, string cells, string expected)
    {
        var schema = new TableSchema([Field(listed), new("y", FieldType.Number)]);
        Assert.Equal(expected, string.Join('|', SchemaExtension.Of(Column(cells, 12), schema).Schema.Fields[0].Levels));
    }

    [Fact]
    public void DescribeAndExtend_OrderedDictionary_KeepTheDeclaredOrder()
    {
        var schema = Describe(Parquet(isOrdered: true, 0, 2));
        Assert.Equal(("seed|tree", true), (string.Join('|', schema.Fields[0].Levels), schema.Fields[0].IsOrdered));
        Assert.Equal(
            ["seed", "bush", "tree"],
            SchemaExtension.Of(Parquet(isOrdered: true, 1), schema).Schema.Fields[0].Levels.AsEnumerable()
        );

        // Arrow alone lists an unordered dictionary in the order of the rows.
        Assert.Equal(["bush", "seed"], Describe(Parquet(isOrdered: false, 0, 1)).Fields[0].Levels.AsEnumerable());
    }

    [Theory]
    [InlineData("no|yes", 2, FieldType.YesNo)]
    [InlineData("yes|no", 2, FieldType.Category)]
    [InlineData("yes|no", 1, FieldType.Category)]
    [InlineData("TRUE|FALSE", 2, FieldType.Category)]
    [InlineData("positive|negative", 2, FieldType.Category)]
    [InlineData("unknown|no|yes", 3, FieldType.Category)]
    [InlineData("1|0", 2, FieldType.Category)]
    [InlineData("3|1|2", 3, FieldType.Category)]
    [InlineData("dead|alive", 2, FieldType.Category)]
    [InlineData("2021-01-01|2020-01-01", 2, FieldType.Category)]
    internal void Describe_PandasCategorical_KeepsItsOrder(string declared, int used, FieldType expected)
    {
        var column = Categorical(declared.Split('|'), isOrdered: false, [.. Enumerable.Range(0, used)]);
        var metadata = new Dictionary<string, string> { ["pandas"] = "{}" };
        string path = ArrowFile.Write(Folder["table.parquet"], metadata, ("x", column), ("y", RowNumbers()));

        var predictor = TableDescription.Of(path, "y").Fields[0];
        var target = TableDescription.Of(path, "x").Fields[0];

        Assert.Equal((declared, expected), (string.Join('|', predictor.Levels), predictor.Type));
        Assert.Equal((declared, expected), (string.Join('|', target.Levels), target.Type));
    }

    [Fact]
    public void ToFileJson_Labels_AreKeptOutsideTheCanonicalForm()
    {
        var schema = Schema(
            "'title': 'Status', 'categoriesOrdered': false, 'categories': [{'value': 1, 'label': 'dead'}, {'value': 2, 'label': 'alive'}]"
        );
        var field = Schemas.SchemaTests.Parse(schema.ToFileJson()).Fields[0];
        Assert.Equal(
            ("Status", "dead|alive", 0, false),
            (field.Title, string.Join('|', field.CategoryLabels), field.EventByWords, field.IsOrdered)
        );
        Assert.Equal(Schema("'categories': ['1', '2']").ToJson(), schema.ToJson());
    }

    private static SchemaField Field(string categories) => new("x", FieldType.Category) { Levels = [.. categories.Split('|')] };

    private static Int64Array RowNumbers() => ArrowFile.Integers([.. Enumerable.Range(0, 36)]);

    private static DictionaryArray Categorical(string[] categories, bool isOrdered, int[] used)
    {
        var indices = new Int32Array.Builder().AppendRange(Enumerable.Range(0, 36).Select(i => used[i % used.Length])).Build();
        var values = new StringArray.Builder().AppendRange(categories).Build();
        return new DictionaryArray(new DictionaryType(Int32Type.Default, StringType.Default, isOrdered), indices, values);
    }

    private string Parquet(bool isOrdered, params int[] used) =>
        ArrowFile.Write(Folder["table.parquet"], ("x", Categorical(["seed", "bush", "tree"], isOrdered, used)), ("y", RowNumbers()));
}
