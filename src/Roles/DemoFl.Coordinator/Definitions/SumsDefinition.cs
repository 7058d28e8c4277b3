using DemoFl.Coordinator.Storage;
using DemoFl.Storage;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Definitions;

/// <summary>A job that follows from sums of integers, such as a study or boosted trees. Its state is stored as the task wrote it.</summary>
internal sealed class SumsDefinition(IRoundSubject rounds, SubjectState begin, int longestAnswer) : RunDefinition
{
    public override Declaration Declaration => Declarations.OfSubject(rounds.Name);

    public override string Handler => rounds.Name;

    public override int LongestAnswer => longestAnswer;

    public override bool HasWeights => false;

    public override long MaxStateBytes => WireLimits.MaxContentBytes;

    public override string StateExtension => CheckpointSeries.States;

    public override IRoundSubject CreateRounds() => rounds;

    public override ModelSnapshot InitialState() => new(begin);

    public override SubjectState Restore(RunProgress progress) => new(progress.Model!.Blob);

    public override void WriteState(string path, ModelSnapshot state, IReadOnlyDictionary<string, string> metadata) =>
        DurableFile.Write(path, state.Blob.WriteTo);

    public override ModelSnapshot ReadState(string path) =>
        File.Exists(path)
            ? new ModelSnapshot(new SubjectState(File.ReadAllBytes(path)))
            : throw new InvalidDataException($"{path} is missing.");
}
