using System.Security.Cryptography;
using DemoFl.Analytics;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;
using DemoFl.Tables;

namespace DemoFl.Trees.Tests;

/// <summary>Runs any kind of trees in process, with three owners who are also the leaders.</summary>
internal sealed class RoundsFixture(
    TemporaryFolder folder,
    TableTask task,
    IRoundSubject run,
    Func<Func<OwnerTableSource>, IPartySubject> create
)
{
    private readonly Random _random = new(4);
    private IPartySubject[] _parties = [];

    public FakeNode[] Nodes { get; } = [.. Enumerable.Range(1, 3).Select(i => new FakeNode((byte)i)).OrderBy(n => n.Id.Value)];

    public RunId Run { get; set; }

    public string Warnings { get; private set; } = "";

    public static BoostedTrees ModelOf(SubjectState state) => TreesFile.Read(state.Content.ToArray());

    /// <summary>Deals the rows out to the owners, and restarts them.</summary>
    public RoundsFixture With(IEnumerable<string> lines)
    {
        var paths = Nodes.Select((_, i) => Write($"owner-{i}", lines.Where((_, line) => line % Nodes.Length == i)));
        _parties =
        [
            .. paths.Select(path => create(() => new(path, (schema, fields) => SchemaRows.Open(path, schema, fields: [.. fields])))),
        ];
        return this;
    }

    public string Write(string name, IEnumerable<string> lines) =>
        folder.Write($"{name}.csv", string.Join('\n', lines.Prepend(string.Join(',', task.Schema.Fields.Select(f => f.Name)))) + "\n");

    public async Task<SubjectState> RunAsync(SubjectState state, int rounds = int.MaxValue)
    {
        for (; rounds > 0 && run.Next(state) is NextStep.Ask; rounds--)
        {
            var order = OrderOf(state);
            long[] sum = await SumAsync(state);
            long[] revealed = order.Noise is { } noise ? Noised(sum, noise) : await ConcludeAsync(order, state, sum);
            var vector = new RingVector(RingWidth.Bits64, order.Length);
            var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
            new ExactAnswer([.. revealed, .. new long[order.Length - revealed.Length]]).Write(vector, lanes);
            var step = run.Take(state, order, new RoundSum(Nodes.Length, vector, lanes, []));
            state = step.State;
            Warnings += string.Concat(step.Diagnostics);
        }

        return state;
    }

    /// <summary>The exact sum of the parties' answers to a state. Their counters must be zero.</summary>
    public async Task<long[]> SumAsync(SubjectState state)
    {
        var order = OrderOf(state);
        var sum = new RingVector(RingWidth.Bits64, order.Length);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        foreach (var (party, node) in _parties.Zip(Nodes))
        {
            Assert.Null(party.Objection(order));
            var vector = new RingVector(RingWidth.Bits64, order.Length);
            var answer = await party.AnswerAsync(order, new GivenContent(state.Content, node), default);
            Assert.False(Declarations.Of(order).LacksEntry(answer));
            answer.Write(vector, lanes);
            Assert.False(lanes.Bytes.ContainsAnyExcept((byte)0));
            sum.Add(vector);
        }

        return new RoundSum(Nodes.Length, sum, lanes, []).Integers();
    }

    private SubjectOrder OrderOf(SubjectState state)
    {
        var question = (SubjectQuestion)((NextStep.Ask)run.Next(state)).Question;
        var parties = Nodes.Select(node => node.Id);
        return new SubjectOrder(Run, new Round(1), question.Terms, Layout.Rotating, [.. parties], Nodes.Length, default, default);
    }

    private long[] Noised(long[] sum, NoiseTerms noise) =>
        Array.ConvertAll(sum, x => x + (long)MathNet.Numerics.Distributions.Normal.Sample(_random, 0, GaussianRounds.Deviation(noise, 3)));

    private async Task<long[]> ConcludeAsync(RoundOrder order, SubjectState state, long[] sum)
    {
        long[] Share() => Array.ConvertAll(sum, _ => _random.NextInt64(long.MinValue, long.MaxValue));
        long[] first = Share();
        long[] second = Share();
        long[][] shares = [first, second, [.. sum.Select((x, i) => x - first[i] - second[i])]];
        var concluded = await new ThreeLeaders().DoAsync(leader =>
        {
            var content = new GivenContent(state.Content, Nodes[leader.Index]);
            return ((IJointSubject)_parties[leader.Index]).ConcludeAsync(order, content, leader, shares[leader.Index], default);
        });
        Assert.All(concluded, result => Assert.Equal(concluded[0], result));
        return concluded[0];
    }

    /// <summary>A node whose signature is its number and the signed hash. Real keys are tested in real federations.</summary>
    internal sealed class FakeNode(byte number) : IPartyNode
    {
        public NodeId Id => new(Hash256.Of([number]));

        public BoostedTrees? Model { get; private set; }

        public byte[] Sign(Hash256 result) => [number, .. result.ToArray(), .. new byte[IPartyNode.SignatureBytes - 1 - Hash256.Size]];

        public NodeId? SignerOf(Hash256 result, ReadOnlySpan<byte> signature) =>
            new FakeNode(signature[0]) is var signer && signature.SequenceEqual(signer.Sign(result)) ? signer.Id : null;

        public void DeriveSecret(Hash256 context, Span<byte> secret) =>
            HKDF.DeriveKey(HashAlgorithmName.SHA256, [number], secret, [], context.ToArray());

        public void SaveModel(RunId run, string name, Action<Stream> write, bool isFinal)
        {
            using var file = new MemoryStream();
            write(file);
            Model = XgboostReader.Read(file.ToArray());
        }
    }
}
