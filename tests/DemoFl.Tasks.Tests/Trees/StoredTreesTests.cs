using System.Text;
using DemoFl.Analytics;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Trees.Tests;

/// <summary>
/// The states in the folder Stored were written by the methods of the releases that they name, which also gave the digests of their
/// models. They are never regenerated.
/// </summary>
public sealed class StoredTreesTests : FolderTests
{
    private const int Rounds = 3;

    private static readonly TableTask Sick = Patients.WithBounds(Patients.Sick);
    private static readonly string[] Lines = Patients.Lines(Sick, 600);

    [Theory]
    [InlineData("exact-release-3", "d22655c9410de769")]
    [InlineData("coopetitive-release-2", "888fdd4bee5c5d3c")]
    [InlineData("coopetitive-release-3", "009d6d3effa13cfe")]
    [InlineData("private-release-3", "27cf159d3569cd7f")]
    [InlineData("private-release-8", "0e94cc195a0afa66")]
    public void Read_AStoredState_HasItsModel(string name, string digest) => Assert.Equal(digest, DigestOf(StateOf(name)));

    /// <summary>Age and dose had two candidates each, and the ward ten. Today it has twelve.</summary>
    [Fact]
    public void Read_ACoopetitiveSplitAfterACategoricalFeature_HasItsFeature()
    {
        byte[] header = JointProgress.Begin(Sick, new TreeSettings { Depth = 1, HeldOut = 0 });
        var rounds =
            """
            {"parties":[],"rowBits":10,"cuts":[[50],[10],[],[1]]}
            {"level":[15,-100,100]}

            """u8;

        var model = TreesFile.Read([.. header, .. rounds]);

        Assert.Equal("smokes", model.Inputs.Features[model.Trees[0][0].Split!.Feature].Name);
    }

    [Theory]
    [InlineData("exact-release-3")]
    [InlineData("coopetitive-release-2")]
    [InlineData("coopetitive-release-3")]
    [InlineData("private-release-3")]
    public void Next_AStateWithFixedBins_IsRefusedWithAdvice(string name)
    {
        var run = new StoredTreeRun(new TreeRun(Rounds + 1));

        var refusal = Assert.Throws<InvalidDataException>(() => run.Next(StateOf(name)));

        Assert.Contains("job retry", refusal.Message, StringComparison.Ordinal);
        Assert.Null(run.ProgressOf(StateOf(name)));
    }

    [Theory]
    [InlineData("exact-release-3", TreeRun.Subject)]
    [InlineData("coopetitive-release-2", TreeDeclarations.Verified)]
    [InlineData("coopetitive-release-3", TreeDeclarations.Verified)]
    [InlineData("private-release-3", TreeDeclarations.Private)]
    public async Task Answer_ToAStateWithFixedBins_IsRefused(string name, string subject)
    {
        IPartySubject party = subject switch
        {
            TreeRun.Subject => new TreeParty(NoDataset),
            TreeDeclarations.Verified => new VerifiedTreeParty(NoDataset),
            _ => new PrivateTreeParty(NoDataset),
        };
        var order = new SubjectOrder(default, new Round(1), new(subject, default, 1), Layout.Rotating, [], 3, default, default);
        var content = new GivenContent(StateOf(name).Content, new LeadingOwners.FakeNode(1));

        await Assert.ThrowsAsync<InvalidDataException>(() => party.AnswerAsync(order, content, default));

        static OwnerTableSource NoDataset() => throw new InvalidOperationException("The party has opened its dataset.");
    }

    [Fact]
    public async Task Run_ExactTreesOfRelease8_EndWithTheSameModel()
    {
        var play = new TreeOwners(Folder, Sick, new TreeSettings { Rounds = Rounds });
        play.Join("a", Lines[..100]);
        play.Join("b", Lines[100..]);

        Assert.Equal("4b491862d35eb521", DigestOf(await play.RunAsync(StateOf("exact-release-8"))));
    }

    [Fact]
    public async Task Run_CoopetitiveTreesOfRelease8_EndWithTheSameModel()
    {
        var run = new StoredTreeRun(new VerifiedTreeRun(Rounds, isSealed: false));
        var play = new LeadingOwners(Folder, Sick, run, source => new VerifiedTreeParty(source, keepsBook: false)).With(Lines);

        Assert.Equal("b24ef2a886a6b0e2", DigestOf(await play.RunAsync(StateOf("coopetitive-release-8"))));
    }

    [Fact]
    public void Read_AModelWithTheNoteOfRelease8BeforeItsTask_HasItsTask()
    {
        using var file = new MemoryStream();
        XgboostFile.Write(LeadingOwners.ModelOf(StateOf("exact-release-8")), file, isBinary: false);
        string json = Encoding.UTF8.GetString(file.ToArray());
        const string Attribute = "\"demofl_table\":\"";
        string noted = json.Replace(Attribute, $"{Attribute}needs DemoFl release 4 or later: ", StringComparison.Ordinal);

        Assert.NotEqual(json, noted);
        Assert.Equal(Sick.Text, TreesFile.Read(Encoding.UTF8.GetBytes(noted)).Task.Text);
    }

    private static SubjectState StateOf(string name) =>
        new(File.ReadAllBytes(Path.Combine(Repository.Root, "tests", "DemoFl.Tasks.Tests", "Trees", "Stored", $"{name}.state")));

    private static string DigestOf(SubjectState state) => Hash256.Of(TreeOwners.Bytes(LeadingOwners.ModelOf(state))).ToString()[..16];
}
