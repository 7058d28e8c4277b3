using System.Security.Cryptography;
using DemoFl.Measurements.Bench.Sharing;
using DemoFl.Storage;

namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>
/// What a secure round of a million parameters cannot do without besides its bytes, by the kernels that <see cref="SharingSuite"/> holds against the processor: a party checks the model's hash,
/// encodes and masks; leaders expand its masks; the coordinator adds, and has a sum and a model on its disk before it goes on.
/// </summary>
internal sealed class RoundArithmetic(int parties) : IDisposable
{
    private readonly PartyUpdate[] _updates = [.. Enumerable.Range(0, parties).Select(_ => new PartyUpdate())];
    private readonly Leader[] _leaders = [.. Enumerable.Range(0, PartyUpdate.Leaders).Select(_ => new Leader(parties))];
    private readonly ReceivedVectors _received = new();
    private readonly byte[] _model = RandomNumberGenerator.GetBytes(PartyUpdate.Length * sizeof(float));
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("demofl-round-");

    /// <summary>Between a party's model and its vector.</summary>
    public void Answer(int party)
    {
        SHA256.HashData(_model);
        _updates[party].Prepare();
    }

    /// <summary>Beside the parties' transfers: the leaders' masks and the coordinator's sum.</summary>
    public Task SumAsync() => Task.WhenAll([.. _leaders.Select(leader => Task.Run(leader.AddMasks)), Task.Run(() => _received.Add(parties))]);

    /// <summary>Before leaders release.</summary>
    public void Close() => Keep("sum");

    /// <summary>When they have.</summary>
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
