using DemoFl.Marketplace.Members;
using DemoFl.Tables;

namespace DemoFl.Marketplace.Tests;

public sealed class DatasetDraftTests : FolderTests
{
    [Theory]
    [InlineData("\"missing\": [\"-999\"]", "")]
    [InlineData("\"asWritten\": true", "-999")]
    public void Draft_MissingValueCode_CannotBeSharedUntilItIsDeclared(string entry, string shared)
    {
        var lines = Enumerable.Range(0, 200).Select(i => FormattableString.Invariant($"{(i % 9 == 0 ? -999 : 50 + (i % 31))},{i % 40}"));
        string path = Folder.Write("rows.csv", string.Join('\n', lines.Prepend("mass,cost")));
        var mapping = TableMapping.Read(Folder.Write("m.json", $$"""{"fields": {"mass": { {{entry}} } } }"""));

        var undeclared = new DatasetDraft(path, null, null, null);
        var declared = new DatasetDraft(path, null, mapping, null);

        Assert.StartsWith("'mass' has -999", Assert.Single(undeclared.Problems), StringComparison.Ordinal);
        Assert.Empty(declared.Problems);
        Assert.Equal(shared, declared.Rows().First()[0]);
    }
}
