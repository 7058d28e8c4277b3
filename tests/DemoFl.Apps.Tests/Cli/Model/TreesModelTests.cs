using System.Xml.Linq;
using DemoFl.Trees;

namespace DemoFl.Cli.Tests.Model;

/// <summary><c>demofl model</c> with trees.</summary>
public sealed class TreesModelTests : FolderTests
{
    [Fact]
    public async Task Predict_NewRowsKeptInAnotherWay_AnswersEachInItsOrder()
    {
        string table = Folder.Write("new.csv", "Ward;<Dose>;ID\nb;80,5;x\n=a1;80,5;y\nb;;z\n");
        var facts = await ModelCommand
            .Create()
            .FactsAsync("predict", Grove.Write(Folder), "--data", $"csv:{table}", "--all", "--out", Folder["p.csv"]);
        Assert.Equal(3, facts.Number("count"));
        string[][] cells = [.. (await File.ReadAllLinesAsync(Folder["p.csv"])).Select(line => line.Split(','))];
        Assert.Equal(["index", "label", "predicted", "row", "id", "class", "probability no", "probability yes"], cells[0]);
        Assert.Equal(["x,yes", "y,no"], cells[1..3].Select(c => $"{c[4]},{c[5]}"));
    }

    [Fact]
    public async Task Evaluate_OnTheRowsThatItLearnedFrom_FindsThem()
    {
        var facts = await ModelCommand.Create().FactsAsync("evaluate", Grove.Write(Folder), "--data", $"csv:{Grove.Table(Folder)}");
        Assert.Equal((200, 1.0, 1.0), (facts.Number("count"), (double)facts["accuracy"]!, (double)facts["auc"]!));
    }

    [Fact]
    public async Task Info_NamesTheColumnsByWhatTheyGain()
    {
        var facts = await ModelCommand.Create().FactsAsync("info", Grove.Write(Folder));
        Assert.Equal(("sick", 10), (facts.Text("target"), facts.Number("trees")));
        Assert.Equal(["<dose>", "ward"], facts["features"]!.AsArray().Select(f => (string)f!["name"]!).Order(StringComparer.Ordinal));
        Assert.Contains("<dose>", (await ModelCommand.Create().RunAsync("info", Folder[TreesFile.Json])).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Export_ToTheBinaryForm_IsTheSameModel()
    {
        string path = Grove.Write(Folder);
        await ModelCommand.Create().RunAsync("export", path, "--out", Folder["other.ubj"]);
        await ModelCommand.Create().RunAsync("export", Folder["other.ubj"], "--out", Folder["again.json"]);
        Assert.Equal(await File.ReadAllTextAsync(path), await File.ReadAllTextAsync(Folder["again.json"]));
    }

    /// <summary>Column and category names are escaped in the SVG.</summary>
    [Fact]
    public async Task Tree_IsDrawnWithItsQuestions()
    {
        await ModelCommand.Create().RunAsync("tree", Grove.Write(Folder), "--index", "0", "--out", Folder["tree.svg"]);
        var picture = XDocument.Load(Folder["tree.svg"]);
        XNamespace svg = "http://www.w3.org/2000/svg";
        string[] texts = [.. picture.Descendants(svg + "text").Select(t => t.Value)];
        Assert.Contains(texts, t => t.StartsWith("<dose> < ", StringComparison.Ordinal));
        Assert.Contains(texts, t => t.StartsWith("ward is not ", StringComparison.Ordinal));
    }

    [Fact]
    public void Outline_ForTheConsole_HasTheSplitsOfThePicture()
    {
        var model = Trees.TreesFile.Read(Grove.Write(Folder));
        var picture = XDocument.Parse(Trees.TreePicture.Draw(model, 0)).Descendants().Select(e => e.Value).ToArray();
        var splits = TreeOutlines.Of(model, 0)!.Nodes.Where(n => n.Condition is not null).ToArray();
        Assert.All(splits, split => Assert.Contains(split.Condition, picture));
        Assert.Equal(picture.Where(t => t is "yes" or "yes or missing"), splits.Select(s => s.MissingIsYes ? "yes or missing" : "yes"));
        Assert.Null(TreeOutlines.Of(model, model.Trees.Length));
    }
}
