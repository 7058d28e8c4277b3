using System.Security.Cryptography;
using DemoFl.Analytics;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;
using DemoFl.Tables;

namespace DemoFl.Trees.Tests;

/// <summary>Three owners who grow any kind of trees, and are also the leaders.</summary>
internal sealed class LeadingOwners(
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
    public LeadingOwners With(IEnumerable<string> lines)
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
        var rules = DirectFederation.QueryRules with { Run = Run, Layout = Layout.Rotating };
        var federation = new DirectFederation(run)
        {
            Sites = NewSites(),
            Rules = rules,
            Reveal = RevealAsync,
        };
        await federation.RunAsync(state, rounds);
        Warnings += string.Concat(federation.Rounds.SelectMany(round => round.Step.Diagnostics));
        return federation.State;
    }

    /// <summary>The exact sum of the parties' answers to a state.</summary>
    public async Task<long[]> SumAsync(SubjectState state)
    {
        var question = (SubjectQuestion)((NextStep.Ask)run.Next(state)).Question;
        var sites = NewSites();
        var order = sites.OrderOf(question.Terms) with { Run = Run, Layout = Layout.Rotating };
        return WordsOf(await sites.SumAsync(order, state));
    }

    private static long[] WordsOf(RoundSum sum)
    {
        Assert.False(sum.Lanes!.Bytes.ContainsAnyExcept((byte)0));
        return sum.Integers();
    }

    private DirectSites NewSites() =>
        new(_parties) { StoredIdOf = site => Nodes[site].Id, ContentAt = (site, state) => new GivenContent(state.Content, Nodes[site]) };

    private async Task<RoundSum> RevealAsync(RoundOrder order, SubjectState state, RoundSum exact)
    {
        long[] sum = WordsOf(exact);
        long[] revealed = order.Noise is { } noise ? Noised(sum, noise) : await ConcludeAsync(order, state, sum);
        var vector = new RingVector(RingWidth.Bits64, order.Length);
        new ExactAnswer([.. revealed, .. new long[order.Length - revealed.Length]]).Write(vector, exact.Lanes!);
        return exact with { Vector = vector };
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
