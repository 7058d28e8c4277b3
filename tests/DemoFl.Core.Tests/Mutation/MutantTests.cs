namespace DemoFl.Mutation.Tests;

/// <summary>The simulator can fail: whoever breaks the product in one of these ways is caught.</summary>
[Long]
public sealed class MutantTests(Hunts hunts) : IClassFixture<Hunts>
{
    /// <summary>Each hunt also tries its own seed on the product as it is. <c>scripts/verify mutants</c> runs 2,000.</summary>
    private const int SoundSeeds = 50;

    public static TheoryData<string> Names => [.. Hunts.Names];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Hunt_Mutant_IsCaught(string name)
    {
        var finding = await hunts.FindingAsync(name);
        Assert.True(finding.Violation is not null, $"'{finding.Mutant.Title}' kept {finding.Mutant.Promise} for {finding.Seeds} seeds from {finding.Mutant.FirstSeed} on.");
    }

    /// <summary>What catches the product as it is would catch every mutant, and prove nothing.</summary>
    [Fact]
    public async Task Hunt_ProductAsItIs_KeepsEveryPromise()
    {
        var finding = await hunts.RunAsync(laboratory => Hunt.OfTheProduct(laboratory, SoundSeeds));
        Assert.True(finding.Violation is null, $"seed {finding.Violation?.Seed}: {finding.Violation?.Message}");
    }

    /// <summary>Only a rare seed reaches some rules, and the sample hunts few mutants. Their seeds still test the product.</summary>
    [Fact]
    public void Product_AtTheFirstSeedOfEachMutant_KeepsEveryPromise()
    {
        var mutants = Collection.Names.Select(name => Collection.Read(name)).DistinctBy(mutant => (mutant.Simulator, mutant.FirstSeed));

        Assert.All(mutants, mutant => Assert.True(hunts.Laboratory.KeepsPromises(mutant.Simulator, mutant.FirstSeed)));
    }

    [Theory]
    [InlineData("no-sync", true)]
    [InlineData("half-is-a-majority", true)]
    [InlineData("round-goes-back", false)]
    [InlineData("two-slots", false)]
    public void Laboratory_MutantOfMemberBodiesOnly_IsCompiledWithTheOthers(string name, bool switchable) =>
        Assert.Equal(switchable, hunts.Laboratory.IsSwitchable(name));

    [Fact]
    public void Make_EditElsewhere_IsRefused()
    {
        var stray = new Mutant("stray", "It changes what is not simulated", "none", 0, [new Edit("src/Roles/DemoFl.Node/Node.cs", ["x"], ["y"])]);
        Assert.Contains("src/Roles/DemoFl.Node/Node.cs is neither in", Assert.Throws<MutantException>(() => hunts.Laboratory.Make(stray)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Make_ChangeThatDoesNotCompile_SaysSo()
    {
        const string File = "src/Core/DemoFl.Protocol/Identifiers/Slot.cs";
        var broken = new Mutant("broken", "It is no C#", "none", 0, [new Edit(File, ["namespace DemoFl.Protocol;"], ["namespace ;"])]);
        Assert.Contains("DemoFl.Protocol does not compile", Assert.Throws<MutantException>(() => hunts.Laboratory.Make(broken)).Message, StringComparison.Ordinal);
    }
}
