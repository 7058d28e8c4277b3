using DemoFl.Tables;

namespace DemoFl.Learning.Tests.Subjects.Private;

public sealed class PublicBoundsTests
{
    private static readonly SchemaField Age = new("age", FieldType.Number) { Minimum = 20, Maximum = 100 };
    private static readonly SchemaField Smokes = new("smokes", FieldType.YesNo) { Levels = ["no", "yes"] };
    private static readonly SchemaField Ward = new("ward", FieldType.Category) { Levels = ["north", "south"] };
    private static readonly SchemaField Days = new("days", FieldType.Number) { Minimum = 0, Maximum = 60 };

    [Fact]
    public void Apply_BoundedColumns_GoFromMinusOneToOneAndMissingOnesAreInTheMiddle()
    {
        var task = new TableTask(new TableSchema([Age, Smokes, Ward, Days], "days"));
        Assert.Null(PublicBounds.Objection(task));
        var model = task.Build(Learning.Models.Prepared("linear"));
        float[] parameters = model.Initialise(1);
        PublicBounds.Apply(task, model, parameters);

        // Ages of 20, 100 and a missing one, through a model that outputs its scaled input.
        parameters[model.FixedLength] = 1;
        float[] predicted = Evaluator.PredictOutputs(
            model,
            parameters,
            new Dataset(model.Input, [20, 0, 1, 0, 100, 0, 1, 0], [0, 0]),
            CancellationToken.None
        );
        Assert.Equal([0f, 60f], predicted);
        PreparationLayer.Split(parameters.AsSpan(0, model.FixedLength), out var centers, out _, out var fills, out _);
        Assert.Equal((60f, 60f, 0.5f), (centers[0], fills[0], fills[1]));
    }

    [Fact]
    public void Objection_ColumnsWithoutBounds_NamesEachOnce()
    {
        var task = new TableTask(
            new TableSchema(
                [Age with { Maximum = null }, Ward, new SchemaField("dose", FieldType.Number), Days with { Minimum = null }],
                "days"
            )
        );
        Assert.StartsWith(
            "the schema gives no bounds for 'age', 'dose', 'days', and",
            PublicBounds.Objection(task),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Objection_FilledInByTheMost_SaysWhere() =>
        Assert.StartsWith(
            "column 'ward' is imputed from the data",
            PublicBounds.Objection(new TableTask(new TableSchema([Age, Ward with { Fill = FillIn.MostFrequent }, Smokes], "smokes"))),
            StringComparison.Ordinal
        );
}
