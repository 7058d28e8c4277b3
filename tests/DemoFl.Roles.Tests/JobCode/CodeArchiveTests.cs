using System.Text;
using DemoFl.Cli.Commands;
using DemoFl.Diagnostics;
using DemoFl.Storage;

namespace DemoFl.JobCode.Tests;

/// <summary>Packing, reading and reviewing a job's code.</summary>
public sealed class CodeArchiveTests : CodeFolderTests
{
    [Fact]
    public void Load_Folder_LeavesOutHiddenAndIgnoredFilesAndUnpacksTheRest()
    {
        string[] sent = ["a/keep.csv", "a/runs", "a/top.txt", "trainer.py"];
        string[] left = [".env", "__pycache__/x.pyc", "a/rows.csv", "top.txt", "runs/model", "a/b/c/x1.log", "token"];
        Array.ForEach([.. sent, .. left], name => Write($"code/{name}", "\uFEFFé\r\n"));
        Write(".git/HEAD", "");
        Write(".gitignore", "token");
        Write("code/.gitignore", "# data\n*.csv\n/top.txt\nruns/\na/**/x[0-9].lo?\n");
        Write("code/a/.gitignore", "!keep.csv");

        var code = CodeArchive.Load(Folder["code"]);
        code.Unpack(Folder["copy"]);

        Assert.Equal(sent, code.Files.Keys);
        Assert.Equal(code.Hash, CodeArchive.Load(Folder["copy"]).Hash);
        File.Move(Folder["copy/a/runs"], Folder["copy/a/runt"]);
        Assert.NotEqual(code.Hash, CodeArchive.Load(Folder["copy"]).Hash);
    }

    [Theory]
    [InlineData("train.py", "from data.loading import ROWS", "data/")]
    [InlineData("train.py", "import os, data.loading as loading", "data/")]
    [InlineData("train.py", "from data import (\n    other,\n    loading)", "data/")]
    [InlineData("net/layers.py", "from .local import WIDTH", "net/local.py")]
    [InlineData("net/layers.py", "from ..data import loading", "data/")]
    [InlineData("train.py", "from torch.utils.data import loading", null)]
    [InlineData("train.py", "try:\n    import net.local\nexcept ImportError:\n    pass", null)]
    [InlineData("train.py", "import wandb", null)]
    public void Load_IgnoredFiles_AreNamedAndAnImportedOneWarnsUntilTheRemedy(string file, string text, string? imported)
    {
        string[] files = ["train.py", "data/loading.py", "net/local.py", "wandb/run/train.py", ".env"];
        Array.ForEach(files, name => Write($"code/{name}", ""));
        Write($"code/{file}", text);
        Write(".git/HEAD", "");
        string rules = Write(".gitignore", "data/\nlocal.py\nwandb");

        var said = DiagnosticsOfLoad();

        string expected = $".env (hidden); data/, net/local.py, wandb/ (ignored by {rules}).";
        Assert.Equal($"Left out of the code in {Folder["code"]}: {expected}", said[0].Text);
        Assert.Equal(imported is null ? [] : [imported], said.Skip(1).Select(warning => warning.Subject));
        if (imported is not null)
        {
            Write("code/.gitignore", said[1].Text.Split(' ').Single(word => word[0] == '!'));
            Assert.DoesNotContain(imported, Assert.Single(DiagnosticsOfLoad()).Text, StringComparison.Ordinal);
        }

        List<Diagnostic> DiagnosticsOfLoad()
        {
            var shown = new List<Diagnostic>();
            DiagnosticSink.Current = new DiagnosticSink(shown.Add);
            CodeArchive.Load(Folder["code"]);
            return shown;
        }
    }

    [UnixFact]
    public void Load_Link_IsRefused()
    {
        File.CreateSymbolicLink(Folder["code/other.py"], Write("code/train.py", ""));
        Assert.Contains("is a link", Assert.Throws<InvalidDataException>(() => Pack("")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0 ../a.py\n\n", "outside the folder")]
    [InlineData("0 a/../../a.py\n\n", "outside the folder")]
    [InlineData("0 /a.py\n\n", "outside the folder")]
    [InlineData("0 a\\..\\b\n\n", "backslash")]
    [InlineData("0 a\u202E.py\n\n", "ASCII")]
    [InlineData("0 a.PYC\n\n", "compiled")]
    [InlineData("2 a.pkl\nN.\n", "pickled")]
    [InlineData("1 a\n\0\n", "not text")]
    [InlineData("3 a.py\n#\rx\n", "carriage return")]
    [InlineData("15 a.py\n# coding: utf-7\n", "another encoding")]
    [InlineData("0 Train.py\n\n", "clashes")]
    [InlineData("0 a\n\n0 a/b\n\n", "clashes")]
    [InlineData("4 requirements.txt\n-r x\n", "may only have")]
    [InlineData("0 train.py\n\n", "intact archive")]
    [InlineData("9999999 a\n\n", "intact archive")]
    public void Read_ForbiddenFile_IsRefusedWithLittleMemory(string entries, string words)
    {
        byte[] archive = Encoding.UTF8.GetBytes($"demofl code 1\n{entries}0 train.py\n\n");
        AssertRefused(() => new CodeArchive(archive), words, 1 << 20);
    }

    [Fact]
    public void Read_BeyondALimit_IsRefusedWithLittleMemory()
    {
        byte[] many = Encoding.UTF8.GetBytes("demofl code 1\n" + string.Concat(Enumerable.Range(10_000, 9000).Select(n => $"0 {n}\n\n")));
        using (var sparse = File.OpenWrite(Write("code/train.py", "")))
        {
            sparse.SetLength(1 << 28);
        }

        AssertRefused(() => CodeArchive.Load(Folder["code"]), "more than", 1 << 20);
        AssertRefused(() => CodeArchive.Load(Folder["code/train.py"]), "more than", 1 << 20);
        AssertRefused(() => new CodeArchive(many), "more than", 32 << 20);
    }

    [Fact]
    public void Review_ChangedLine_ComesFirstWithItsInvisibleCharacters()
    {
        var approved = Pack("1\n2\n3\n4\nold");
        var review = CodeReview.Of(Pack("1\n2\n3\n4\nn\u0435w\u202E\u200B\u001B"), approved);

        Assert.Equal(
            ["     2 | 2", "     3 | 3", "     4 | 4", "-    5 | old", "+    5 | n<U+0435>w<U+202E><U+200B><U+001B>"],
            review[0].Lines
        );
        Assert.Equal(("File trainer.py", 5), (review[1].Heading, review[1].Lines.Length));
    }

    [Fact]
    public void Diff_DrawnTexts_GivesBothBack()
    {
        var random = new Random(1);
        foreach (int size in Enumerable.Repeat(0, 300).Append(3000))
        {
            string[] before = random.GetItems(["a", "b", "c"], size + random.Next(9));
            string[] after = random.GetItems(["a", "b", "c"], size + random.Next(9));
            DiffLine[] lines = [.. LineDiff.Align(before, after)];
            Assert.Equal(before, lines.Where(line => line.Mark != '+').Select(line => line.Text));
            Assert.Equal(after, lines.Where(line => line.Mark != '-').Select(line => line.Text));
        }
    }

    private static void AssertRefused(Func<object> read, string words, long mostBytes)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Contains(words, Assert.Throws<InvalidDataException>(read).Message, StringComparison.Ordinal);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, mostBytes);
    }
}
