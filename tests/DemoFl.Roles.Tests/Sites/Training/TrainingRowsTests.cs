using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Sites.Tests.Training;

public sealed class TrainingRowsTests : FolderTests
{
    private static readonly string[] Visits = [.. Enumerable.Range(0, 900).Select(row => $"p{row / 30},{row * 7 % 101},{row * 13 % 97}")];

    [Fact]
    public void OfTask_APatientWithThirtyRowsIsWithdrawn_IsOnePerson()
    {
        var before = Read(Visits);
        var after = Read(Visits[30..]);

        Assert.Equal(1, after.Sketch.DistanceBelow(10, before.Sketch));
        Assert.False(before.AreAllIn(after));
        Assert.True(after.AreAllIn(before));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(2, 2)]
    [InlineData(40, null)]
    public void OfExamples_SomeImagesAreReplaced_CountsThem(int replaced, int? distance)
    {
        Assert.Equal(distance, Images(first: replaced).DistanceBelow(10, Images(first: 0)));

        static TrainedRows Images(int first)
        {
            float[] pixels = [.. Enumerable.Range(4 * first, 4 * 100).Select(value => (float)value)];
            return TrainingRows.OfExamples([new Dataset(new InputShape(1, 2, 2), 2, pixels, new int[100])], default).Sketch;
        }
    }

    private string Write(string name, string[] rows) => Folder.Write(name, $"patient_id,x,y\n{string.Join('\n', rows)}\n");

    private TrainingRows Read(string[] rows)
    {
        var json = """{"fields": [{"name": "x", "type": "number"}, {"name": "y", "type": "number"}], "target": "y"}"""u8;
        var schema = TableSchema.Parse(json);
        return TrainingRows.OfTask(Datasets.TableOf(Write("visits.csv", rows), DatasetLimits.None), new TableTask(schema), default);
    }
}
