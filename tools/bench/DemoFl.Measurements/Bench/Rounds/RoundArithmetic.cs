using System.Security.Cryptography;
using DemoFl.Measurements.Bench.Sharing;
using DemoFl.Storage;

namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>
/// Unavoidable computation of a secure round with a million parameters, using the kernels of <see cref="SharingSuite"/>: parties hash the
/// model, encode and mask; leaders expand masks; the coordinator adds, and persists the sum and the model.
/// </summary>
internal sealed class RoundArithmetic(int parties) : IDisposable
{
    private readonly PartyUpdate[] _updates = [.. Enumerable.Range(0, parties).Select(_ => new PartyUpdate())];
    private readonly Leader[] _leaders = [.. Enumerable.Range(0, PartyUpdate.Leaders).Select(_ => new Leader(parties))];
    private readonly ReceivedVectors _received = new();
    private readonly byte[] _model = RandomNumberGenerator.GetBytes(PartyUpdate.Length * sizeof(float));
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("demofl-round-");

    /// <summary>A party's work between download and upload.</summary>
    public void Answer(int party)
    {
        SHA256.HashData(_model);
        _updates[party].Prepare();
    }

    /// <summary>The leaders' masks and the coordinator's sum, concurrent with the transfers.</summary>
    public Task SumAsync()
    {
        Task[] masks = [.. _leaders.Select(leader => Task.Run(leader.AddMasks))];
        var sum = Task.Run(() => _received.Add(parties));
        return Task.WhenAll([.. masks, sum]);
    }

    /// <summary>Persists the sum before leaders release.</summary>
    public void Close() => Keep("sum");

    /// <summary>Finishes the round after leaders release.</summary>
    public void Commit()
    {
        _received.Add(_leaders.Length);
        SHA256.HashData(_model);
        Keep("model");
    }

    public void Dispose()
    {
        Array.ForEach<IDisposable>([.. _updates, .. _leaders], part => part.Dispose());
        _folder.Delete(recursive: true);
    }

    private void Keep(string name) => DurableFile.Write(Path.Combine(_folder.FullName, name), file => file.Write(_model));
}
