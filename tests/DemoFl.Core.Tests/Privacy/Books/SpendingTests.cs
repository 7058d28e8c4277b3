using System.Text;

namespace DemoFl.Privacy.Tests.Books;

/// <summary>A dataset has one privacy budget across all jobs and node names, and it is never refunded.</summary>
public sealed class SpendingTests : FolderTests
{
    private static readonly PrivacyBudget Cap = new(2, 1e-5);

    private string Path => Folder["patients.csv.book"];

    [Fact]
    public void Spend_UpToTheCap_IsAllowedAndThenRefusedForGood()
    {
        double noise = Cap.NoiseFor(3);
        var book = OwnerBook.Open(Path);
        for (int i = 0; i < 3; i++)
        {
            book.Spend(PrivacySpending.Gaussian(noise), Cap);
        }

        string refusal = Assert
            .Throws<BookRefusalException>(() => OwnerBook.Open(Path).Spend(PrivacySpending.Gaussian(noise), Cap))
            .Message;
        Assert.Contains("has spent an epsilon of 2 of its lifetime privacy budget of 2,", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("patients", refusal, StringComparison.Ordinal);
        Assert.Equal(2, OwnerBook.Open(Path).Loss().EpsilonAt(Cap.Delta), 5);
        OwnerBook.Open(Path).Spend(PrivacySpending.Gaussian(noise), new PrivacyBudget(3, 1e-5));
    }

    [Fact]
    public void Spend_OnAJobThatIsTooMuchAsAWhole_IsRefusedAtOnceAndCostsNothing()
    {
        double noise = Cap.NoiseFor(10);
        var book = OwnerBook.Open(Path);
        Assert.Throws<BookRefusalException>(() =>
            book.Spend(PrivacySpending.Gaussian(noise), Cap, ahead: PrivacySpending.Gaussian(noise, 10))
        );
        Assert.Equal(0, book.Loss().EpsilonAt(Cap.Delta));
        book.Spend(PrivacySpending.Gaussian(noise), Cap, ahead: PrivacySpending.Gaussian(noise, 9));
    }

    /// <summary>
    /// The limit in the threat model. After one randomised response, the analyst spends the rest on the mechanism that is worse for its
    /// outcome. The budget admits either sequence.
    /// </summary>
    [Fact]
    public void Spend_PureOrGaussianChosenAfterAResult_ExceedsDelta()
    {
        const double First = 1.0 / 64;
        var first = PrivacySpending.Pure(First);
        var pure = PrivacySpending.Pure(1 - First);
        var cap = new PrivacyBudget(PrivacyLoss.Of(first, pure).EpsilonAt(1e-5), 1e-5);
        var gaussian = Enumerable
            .Range(0, 1_000)
            .Select(i => PrivacySpending.Gaussian(cap.NoiseFor(1) * (1 + (i * 1e-4))))
            .First(noise => PrivacyLoss.Of(first, noise).DeltaAt(cap.Epsilon) <= cap.Delta);
        OwnerBook.Open(Folder["pure.book"]).Spend(first, cap, ahead: pure);
        OwnerBook.Open(Folder["gaussian.book"]).Spend(first, cap, ahead: gaussian);

        double likely = 1 / (1 + Math.Exp(-First));
        double delta =
            (likely * PrivacyLoss.Of(pure).DeltaAt(cap.Epsilon - First))
            + ((1 - likely) * PrivacyLoss.Of(gaussian).DeltaAt(cap.Epsilon + First));

        Assert.InRange(delta, 1.35e-5, 1.45e-5);
    }

    [Fact]
    public void Spend_FromManyThreads_LosesNothing()
    {
        OwnerBook.Open(Path);
        Parallel.For(0, 20, _ => OwnerBook.Open(Path).Spend(PrivacySpending.Pure(0.05), Cap));
        Assert.Equal(
            PrivacyLoss.Of(PrivacySpending.Pure(0.05, 20)).EpsilonAt(Cap.Delta),
            OwnerBook.Open(Path).Loss().EpsilonAt(Cap.Delta),
            9
        );
    }

    [Fact]
    public void Loss_InALogOfVersion2_IsKeptByTheNextEntry()
    {
        OwnerBook.Open(Path).Spend(PrivacySpending.Gaussian(30), Cap);
        double epsilon = OwnerBook.Open(Path).Loss().EpsilonAt(Cap.Delta);

        // Version 2 has no list of projects before the trailer, which here is two empty lists.
        byte[] file = File.ReadAllBytes(Path);
        byte[] content = [.. "demofl book 2\n"u8, .. file[14..^(32 + 2 + 3)], 0, 0];
        File.WriteAllBytes(Path, [.. content, .. System.Security.Cryptography.SHA256.HashData(content)]);
        OwnerBook.Open(Path).EnterNoised(8, isApproved: false);

        Assert.Equal("demofl book 3\n", Encoding.ASCII.GetString(File.ReadAllBytes(Path)[..14]));
        Assert.Equal(epsilon, OwnerBook.Open(Path).Loss().EpsilonAt(Cap.Delta));
    }

    /// <summary>Leaders that have seen the newer log reveal the rollback to the restored copy.</summary>
    [Fact]
    public void Spend_AfterABackupWasRestored_IsRefused()
    {
        var book = OwnerBook.Open(Path);
        book.Spend(PrivacySpending.Gaussian(30), Cap);
        byte[] earlier = File.ReadAllBytes(Path);
        book.Spend(PrivacySpending.Gaussian(30), Cap);
        var seen = book.Head();
        File.WriteAllBytes(Path, earlier);
        Assert.DoesNotContain("patients", Assert.IsType<string>(OwnerBook.Open(Path).RefusalAfter(seen)), StringComparison.Ordinal);
        Assert.Throws<BookRefusalException>(() => OwnerBook.Open(Path).Spend(PrivacySpending.Gaussian(30), Cap));
    }
}
