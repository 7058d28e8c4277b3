using DemoFl.Analytics;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;
using DemoFl.Sites;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>A site whose patients each have twelve visits. The first feature is the patient's number.</summary>
public abstract class VisitsTests : FolderTests
{
    protected const int Visits = 12;

    private const string Schema = """
        {"fields": [{"name": "number", "type": "number", "constraints": {"minimum": 0, "maximum": 500}},
          {"name": "visit", "type": "number", "constraints": {"minimum": 0, "maximum": 20}},
          {"name": "rare", "type": "boolean"}, {"name": "y", "type": "boolean"}], "target": "y"}
        """;

    protected string Table => Folder["t.csv"];

    private protected DataSource Source => new(Table, new DataPartition(), DatasetLimits.None, Folder["state"]) { IsAudited = true };

    private protected static JobTerms TermsOf(Relay.Job job) =>
        new(job.Rules.Training.Model, job.Table!.Input, 2, job.Parameters, Layout.Masked, 3, 3)
        {
            Table = TableTask.Parse(job.Table.Text),
            Noise = job.Rules.Noise,
            Run = default(RunId),
        };

    private protected static RoundSum SumOf(RoundOrder order, PartyAnswer answer)
    {
        var vector = new RingVector(RingWidth.Bits64, order.Length);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        answer.Write(vector, lanes);
        return new RoundSum(1, vector, lanes, []);
    }

    /// <summary>Writes the table. With the identifier label, its owner states that each row is a different person.</summary>
    protected void Write(IEnumerable<int> patients, string identifier = "patient_id")
    {
        var lines =
            from patient in patients
            from visit in Enumerable.Range(0, Visits)
            select $"p{patient},{patient},{visit},{patient < 3},{patient * patient % 17 < 8}";
        File.WriteAllLines(Table, lines.Prepend($"{identifier},number,visit,rare,y"));
        string book = OwnerTableSource.BookOf(Table, parts: 1, part: 0);
        File.Delete(PersonFile.PathOf(book));
        if (identifier is "label")
        {
            new PersonFile("").Write(book);
        }
    }

    private protected JobValues ValuesOf(params string[] keys) => JobFile.Read(null, [$"schema={Folder.Write("s.json", Schema)}", .. keys]);

    private protected Relay.Job JobOf(params string[] keys) => JobFactory.Make(ValuesOf(keys));
}
