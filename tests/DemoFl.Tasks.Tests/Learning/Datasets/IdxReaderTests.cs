using System.Globalization;

namespace DemoFl.Learning.Tests.Datasets;

public sealed class IdxReaderTests : FolderTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ReadDirectory_FourFiles_GivesImagesAndLabels(bool gzip)
    {
        var suffix = gzip ? ".gz" : "";
        Folder.Write("train-images-idx3-ubyte" + suffix, Images(3, 2, 2, 0, 51, 102, 255, 1, 2, 3, 4, 5, 6, 7, 8), gzip);
        Folder.Write("train-labels-idx1-ubyte" + suffix, Labels(3, 7, 0, 9), gzip);
        Folder.Write("t10k-images-idx3-ubyte" + suffix, Images(1, 2, 2, 255, 0, 0, 0), gzip);
        Folder.Write("t10k-labels-idx1-ubyte" + suffix, Labels(1, 4), gzip);

        var sets = DemoFl.Learning.Datasets.Load("mnist:" + Folder.Path);

        Assert.Equal(new InputShape(1, 2, 2), sets.Train.Input);
        Assert.Equal([0f, 0.2f, 0.4f, 1f], sets.Train.FeaturesOf(0).ToArray());
        Assert.Equal([7, 0, 9], sets.Train.Labels.ToArray());
        Assert.Equal(10, sets.Train.Classes);
        Assert.Equal(1, sets.Test.Count);
    }

    [Theory]
    [InlineData("{0}-images.idx3-ubyte", "{0}-labels.idx1-ubyte.gz")]
    [InlineData("{0}-IMAGES-IDX3-UBYTE.GZ", "{0}-LABELS-IDX1-UBYTE")]
    [InlineData("MNIST/raw/{0}-images-idx3-ubyte", "MNIST/raw/{0}-labels-idx1-ubyte")]
    [InlineData("emnist-letters-{0}-images-idx3-ubyte.gz", "emnist-letters-{0}-labels-idx1-ubyte.gz")]
    [InlineData("archive/{0}-images-idx3-ubyte/{0}-images-idx3-ubyte", "archive/{0}-labels-idx1-ubyte/{0}-labels-idx1-ubyte")]
    public void ReadDirectory_CommonNames_AreFound(string images, string labels)
    {
        WriteSet(images, labels, 2);
        var set = IdxReader.ReadDirectory(Folder.Path);
        Assert.Equal((2, 1), (set.Train.Count, set.Test.Count));
    }

    [Fact]
    public void ReadDirectory_SeveralSets_TakesTheOneThatIsNamed()
    {
        WriteSet("EMNIST/raw/emnist-letters-{0}-images-idx3-ubyte", "EMNIST/raw/emnist-letters-{0}-labels-idx1-ubyte", 3);
        WriteSet("EMNIST/raw/emnist-digits-{0}-images-idx3-ubyte", "EMNIST/raw/emnist-digits-{0}-labels-idx1-ubyte", 4);
        WriteSet("FashionMNIST/raw/{0}-images-idx3-ubyte", "FashionMNIST/raw/{0}-labels-idx1-ubyte", 5);

        Assert.Equal(
            $"{Folder.Path}: there are the sets EMNIST/raw/emnist-digits, EMNIST/raw/emnist-letters, FashionMNIST/raw; say which by set=EMNIST/raw/emnist-digits.",
            Assert.Throws<InvalidDataException>(() => IdxReader.ReadDirectory(Folder.Path)).Message);
        Assert.Equal(3, Count(",set=EMNIST/raw/emnist-letters"));
        Assert.Equal(5, Count(",set=fashionmnist/raw/"));
        Assert.Equal(4, Count("/EMNIST/raw,set=emnist-digits"));
        Assert.Contains("no set 'letters'; there are EMNIST", Assert.Throws<InvalidDataException>(() => Count(",set=letters")).Message, StringComparison.Ordinal);

        // What lies in the folder itself, by the plain names, is what it was before there were others.
        WriteSet("{0}-images-idx3-ubyte", "{0}-labels-idx1-ubyte", 6);
        WriteSet("mine-{0}-images-idx3-ubyte", "mine-{0}-labels-idx1-ubyte", 7);
        Assert.Equal((6, 6, 7), (Count(""), Count(",set=."), Count(",set=mine")));

        int Count(string rest) => DemoFl.Learning.Datasets.Load($"mnist:{Folder.Path}{rest}").Train.Count;
    }

    [Fact]
    public void ReadDirectory_OneFileOfASetMissing_NamesThatOne()
    {
        WriteSet("MNIST/raw/{0}-images-idx3-ubyte", "MNIST/raw/{0}-labels-idx1-ubyte", 2);
        File.Delete(Folder["MNIST/raw/t10k-labels-idx1-ubyte"]);
        var error = Assert.Throws<FileNotFoundException>(() => IdxReader.ReadDirectory(Folder.Path));
        Assert.StartsWith($"{Folder["MNIST/raw"]} has neither t10k-labels-idx1-ubyte nor", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void ReadDirectory_FileMissing_NamesItAndTheRemedy()
    {
        var error = Assert.Throws<FileNotFoundException>(() => IdxReader.ReadDirectory(Folder.Path));
        Assert.Contains("train-images-idx3-ubyte.gz", error.Message, StringComparison.Ordinal);
        Assert.Contains("data get mnist", error.Message, StringComparison.Ordinal);
    }

    public static TheoryData<byte[], byte[], string> Malformed => new()
    {
        { [], Labels(1, 0), "byte 0: the file ends within the magic number" },
        { [0, 0, 8, 3, 0, 0], Labels(1, 0), "the file ends within the count, 2 bytes short" },
        { Labels(1, 0), Labels(1, 0), "starts with 0x00000801, IDX images of unsigned bytes start with 0x00000803" },
        { Images(1, 2, 2, 1, 2, 3), Labels(1, 0), "the file ends within image 0 of 1, 1 bytes short" },
        { Images(1, 2, 2, 1, 2, 3, 4, 5), Labels(1, 0), "more bytes than the 1 images" },
        { Images(0, 2, 2), Labels(1, 0), "claims 0 images" },
        { Images(1, 0, 2), Labels(1, 0), "the images are 0x2" },
        { Images(1, 2, 70_000), Labels(1, 0), "allowed are 1 to 4096 pixels a side" },
        { Images(2, 1, 1, 1, 2), Labels(1, 0), "2 images" },
        { Images(1, 1, 1, 1), Labels(2, 0), "the file ends within the 2 labels, 1 bytes short" },
        { Images(1, 1, 1, 1), Labels(1, 0, 1), "more bytes than the 1 labels" },
        { Images(1, 1, 1, 1), Labels(1, 10), "byte 8: label 10 is not one of 10 classes; load the set with classes=11" },
        { Images(1, 1, 1, 1), Images(1, 1, 1, 1), "IDX labels of unsigned bytes start with 0x00000801" },
        { Images(2_000_000, 10, 10), Labels(2_000_000), "the file ends within the 2000000 labels" },
        { [0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 3, 0xFF, 0xFF, 0xFF], Labels(1, 0), "the gzip stream is damaged" },
    };

    [Theory]
    [MemberData(nameof(Malformed))]
    public void ReadPair_MalformedFile_SaysWhatAndWhere(byte[] images, byte[] labels, string expected)
    {
        var (imagesPath, labelsPath) = (Folder.Write("images", images), Folder.Write("labels", labels));
        var error = Assert.Throws<InvalidDataException>(() => IdxReader.ReadPair(imagesPath, labelsPath));
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.Contains(Folder.Path, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ReadPair_ManyImages_AllocatesWhatTheyTake(bool isCutShort)
    {
        const int count = 4_000, side = 28;
        var images = Folder.Write("images", Images(count, side, side, new byte[isCutShort ? 10 : count * side * side]));
        var labels = Folder.Write("labels", Labels(count, new byte[count]));
        var before = GC.GetAllocatedBytesForCurrentThread();

        if (isCutShort) Assert.Throws<InvalidDataException>(() => IdxReader.ReadPair(images, labels));
        else Assert.Equal(count, IdxReader.ReadPair(images, labels).Count);

        var expected = isCutShort ? 0 : count * side * side * sizeof(float);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, expected, expected + 500_000);
    }

    // So many training examples of one pixel, and one for the test.
    private void WriteSet(string images, string labels, int train)
    {
        foreach (var (part, count) in (ValueTuple<string, int>[])[("train", train), ("t10k", 1)])
        {
            Write(string.Format(CultureInfo.InvariantCulture, images, part), Images(count, 1, 1, new byte[count]));
            Write(string.Format(CultureInfo.InvariantCulture, labels, part), Labels(count, new byte[count]));
        }

        void Write(string name, byte[] content)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Folder[name])!);
            Folder.Write(name, content, name.EndsWith(".gz", StringComparison.OrdinalIgnoreCase));
        }
    }

    private static byte[] Images(int count, int height, int width, params byte[] pixels) =>
        [0, 0, 8, 3, .. Big(count), .. Big(height), .. Big(width), .. pixels];

    private static byte[] Labels(int count, params byte[] labels) => [0, 0, 8, 1, .. Big(count), .. labels];

    private static byte[] Big(int value) => [(byte)(value >> 24), (byte)(value >> 16), (byte)(value >> 8), (byte)value];
}
