using System.Text.Json;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Studies;

/// <summary>An entry of the <see cref="ImputationLog"/>.</summary>
/// <param name="Id">A digest of the models, the sites and this site's values.</param>
/// <param name="Steps">All steps of the chain.</param>
internal sealed record KeptChain(string Id, ChainStep[] Steps);

/// <summary>
/// The coefficients of a dataset's finished chains, from which it computes the same imputations for a later question without their rounds.
/// No imputed value is stored. If the file is lost, the rounds are repeated.
/// </summary>
/// <param name="book">The dataset's disclosure log.</param>
internal sealed class ImputationLog(string book)
{
    public static string PathOf(string book) => $"{book}.imputations";

    public ChainStep[]? Find(string id) => Read(out _).FindLast(chain => chain.Id == id)?.Steps;

    public void Keep(string id, ChainStep[] steps)
    {
        using var fileLock = OwnerBook.AcquireLock(book);
        var kept = Read(out int length).FindLast(chain => chain.Id == id);
        if (steps is [.., var last] && kept?.Steps[^1].Stored.SequenceEqual(last.Stored) != true)
        {
            JsonLines.Append(PathOf(book), length, JsonSerializer.SerializeToUtf8Bytes(new(id, steps), StudyJson.Default.KeptChain));
        }
    }

    private List<KeptChain> Read(out int length) => JsonLines.Read(PathOf(book), StudyJson.Default.KeptChain, out length);
}
