using DemoFl.Relay.Access;
using DemoFl.Relay.Cluster;
using Google.Protobuf;

namespace DemoFl.Relay.Tests.Coordination;

public sealed partial class ReplicatedRunTests
{
    private const int Servers = 3;

    [Fact]
    public void Take_NotAllHaveArrived_WaitsForThem()
    {
        var run = ReplicatedRun.Read(default, Servers);
        run.Take(Arrival(1, Created(7)));
        run.Take(Arrival(1, Created(7)));
        run.Take(Arrival(2, Created(8)));
        Assert.Null(run.Progress);
        Assert.Equal(2, run.Arrived);

        run.Take(Arrival(3, Created(9)));
        Assert.NotNull(run.Progress);
    }

    [Fact]
    public void Take_OneBringsARun_ResumesIt()
    {
        var run = ReplicatedRun.Read(default, Servers);
        run.Take(Arrival(1, Created(7)));
        run.Take(Arrival(2, Created(8), Opened(4)));
        run.Take(Arrival(3, Created(9)));
        Assert.Equal(new RunId(8), run.Progress!.Run);
        Assert.Equal(new Round(4), run.Progress.LastRound);
    }

    [Fact]
    public void Take_TheOperatorSaysSo_BeginsWithThoseThatAreThere()
    {
        var run = ReplicatedRun.Read(default, Servers);
        run.Take(new ClusterNote { Begin = true });
        Assert.Null(run.Progress);
        run.Take(Arrival(1, Created(7)));
        run.Take(new ClusterNote { Begin = true });
        Assert.Equal(new RunId(7), run.Progress!.Run);
        run.Take(Arrival(2, Created(8), Opened(4)));
        Assert.Equal(new RunId(7), run.Progress.Run);
    }

    /// <summary>Servers take snapshots at different log indices and must reach the same state.</summary>
    [Fact]
    public void Fold_InPortions_ComesToTheSameAsAtOnce()
    {
        ClusterNote[] notes =
        [
            Arrival(1, Created(7)),
            Arrival(2, Created(8)),
            Arrival(3, Created(9)),
            .. Enumerable.Range(1, 20).SelectMany(Round),
            Fact(new RunFact { Held = true }),
            Fact(new RunFact { Removed = Id(5) }),
            Fact(new RunFact { Held = false }),
            new ClusterNote { Record = Opened(21) },
        ];
        byte[] whole = Fold(default, notes).ToArray();
        for (int cut = 1; cut < notes.Length; cut++)
        {
            var state = Read(Fold(Fold(default, notes[..cut]), notes[cut..]));
            Assert.Equal(Read(whole).Progress!.LastRound, state.Progress!.LastRound);
            Assert.Equal(20, state.Progress.CommittedRounds);
            Assert.Equal(2, state.Facts.Count);
        }

        Assert.InRange(whole.Length, 1, 1000);
    }

    /// <summary>An oversized snapshot would halt the whole cluster.</summary>
    [Fact]
    public void Write_AsManyAdmissionsAsThereMayBeAndAClosingRound_FitsIntoASnapshot()
    {
        var run = ReplicatedRun.Read(default, 1);
        run.Take(Arrival(1, Created(7)));
        run.Take(
            new ClusterNote
            {
                Record = new JournalRecord { RoundClosing = new V1.RoundClosing { SumFile = new string('x', ClusterRun.MaxClosingBytes) } },
            }
        );
        for (int i = 0; i < ReplicatedFacts.MaxAdmissions; i++)
        {
            var admission = new Admission
            {
                Name = $"{i}".PadLeft(NodeName.MaxLength, 'n'),
                PublicKey = ByteString.CopyFrom(new byte[91]),
                TokenHash = new string('a', 64),
            };
            run.Take(Fact(new RunFact { Admission = admission }));
        }

        for (int i = 0; i < TokenRules.MaxTokens; i++)
        {
            string name = $"{i}".PadLeft(TokenRules.MaxNameLength, 'n');
            var token = new AccessToken
            {
                Name = name,
                CreatedBy = name,
                Role = AccessRole.Viewer,
                Sha256 = TokenRules.HashOf(name),
            };
            token.ExpiresUnixMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
            token.CreatedUnixMs = token.ExpiresUnixMs;
            run.Take(new ClusterNote { Tokens = new() { Created = token } });
        }

        for (uint i = 1; i <= 1000; i++)
        {
            run.Take(Job(i, JobState.Succeeded, setting: new string('s', 1000)));
        }

        Assert.InRange(run.Write().Length, ClusterRun.MaxClosingBytes + ReplicatedRun.MaxJobsBytes, WireLimits.MaxSnapshotContent);
        Assert.Equal(1000u, run.Jobs.Last().Job.Number);
    }

    /// <summary>Admissions carry over to the next job; operator actions on a run do not.</summary>
    [Fact]
    public void JobBegun_AfterAnotherJob_KeepsItsResultAndAdmissions()
    {
        var run = ReplicatedRun.Read(default, 1);
        run.Take(Arrival(1));
        run.Take(Begun(1));
        foreach (var note in Round(1).Select(n => new ClusterNote(n) { Of = 1 }))
        {
            run.Take(note);
        }

        run.Take(Fact(new RunFact { Held = true }));
        run.Take(Fact(new RunFact { Admission = new Admission { Name = "clinic" } }));
        run.Take(Job(1, JobState.Succeeded));
        run.Take(Begun(2));
        run.Take(new ClusterNote { Record = Opened(9), Of = 1 });

        Assert.Equal((2u, default(Round)), (run.Job, run.Progress!.LastRound));
        Assert.Equal(RunFact.FactOneofCase.Admission, Assert.Single(run.Facts).FactCase);
        Assert.Equal([JobState.Succeeded, JobState.Running], run.Jobs.Select(j => j.Job.State));
        Assert.Equal(run.Write().ToArray(), ReplicatedRun.Read(run.Write(), 1).Write().ToArray());
    }

    [Fact]
    public void JobBegun_WhileAnotherIsUnfinished_KeepsItsRunAndRemovalsForLater()
    {
        var run = ReplicatedRun.Read(default, 1);
        var rounds = Round(1).Concat(Round(2)).Select(n => new ClusterNote(n) { Of = 1 });
        ClusterNote[] notes = [Arrival(1), Begun(1), .. rounds, Fact(new RunFact { Removed = Id(7) }), Job(1, JobState.Waiting), Begun(2)];
        Array.ForEach(notes, run.Take);
        Assert.Empty(run.Facts);

        run = ReplicatedRun.Read(run.Write(), 1);
        run.Take(Job(1, JobState.Running));
        run.Take(
            new ClusterNote
            {
                JobBegun = new JobBegun { Job = run.Jobs.First().Job, Run = { run.Jobs.First().Run } },
            }
        );
        Assert.Equal((new RunId(1), 2), (run.Progress!.Run, run.Progress.CommittedRounds));
        Assert.Equal(Id(7), Assert.Single(run.Facts).Removed);
    }

    [Fact]
    public void JobDeleted_InAnyOrder_LeavesTheOthersAndTheLastNumber()
    {
        var run = ReplicatedRun.Read(default, 1);
        List<uint> left = [1, 2, 3, 4, 5, 6];
        run.Take(Arrival(1));
        left.ForEach(number => run.Take(Job(number, JobState.Succeeded)));
        foreach (uint number in (uint[])[6, 2, 4, 4, 9, 3, 1, 5])
        {
            run.Take(new ClusterNote { JobDeleted = number });
            run = ReplicatedRun.Read(run.Write(), 1);
            left.Remove(number);
            Assert.Equal(left, run.Numbering.Existing());
        }

        Assert.Equal(new JobNumbering { Last = 6, Deleted = { 1, 7 } }, run.Numbering);
    }

    [Fact]
    public void Facts_OfTheSameNode_TheLastOneHolds()
    {
        var run = ReplicatedRun.Read(default, Servers);
        foreach (string token in new[] { "aa", "bb" })
        {
            run.Take(
                Fact(
                    new RunFact
                    {
                        Admission = new Admission { Name = "clinic", TokenHash = token },
                    }
                )
            );
        }

        Assert.Equal("bb", Assert.Single(run.Facts).Admission.TokenHash);
    }

    [Fact]
    public void Parse_Garbage_IsNamed() =>
        Assert.Contains(
            "a malformed entry",
            Assert.Throws<InvalidDataException>(() => ReplicatedRun.Parse(new byte[] { 255, 255, 1 })).Message,
            StringComparison.Ordinal
        );

    private static IEnumerable<ClusterNote> Round(int round) =>
        [
            new ClusterNote { Record = Opened((ulong)round) },
            new ClusterNote
            {
                Record = new JournalRecord
                {
                    RoundCommitted = new RoundCommittedRecord
                    {
                        Round = (ulong)round,
                        ModelHash = Id(round),
                        Checkpoint = "round",
                        NextClip = 1,
                    },
                },
            },
        ];

    private static ReadOnlyMemory<byte> Fold(ReadOnlyMemory<byte> content, ClusterNote[] notes) =>
        ReplicatedRun.Fold(Servers, content, notes.Select(n => new Protocol.Agreement.Noted(n.ToByteArray())));

    private static ReplicatedRun Read(ReadOnlyMemory<byte> content) => ReplicatedRun.Read(content, Servers);

    private static ClusterNote Job(uint number, JobState state, string setting = "") =>
        new()
        {
            Job = new JobEntry
            {
                Number = number,
                State = state,
                Settings = { ["model"] = setting },
            },
        };

    private static ClusterNote Begun(uint job) =>
        new()
        {
            JobBegun = new JobBegun { Job = Job(job, JobState.Running).Job, Run = { Created((int)job) } },
        };

    private static ClusterNote Fact(RunFact fact) => new() { Fact = fact };

    private static ClusterNote Arrival(int server, params JournalRecord[] run) =>
        new()
        {
            Arrival = new Arrival
            {
                Server = Id(server),
                Run = { run },
                GoesOn = run.Length > 1,
            },
        };

    private static JournalRecord Created(int run) =>
        new()
        {
            RunCreated = new RunCreated
            {
                SchemaVersion = 1,
                Run = Field.Of(new RunId((UInt128)run)),
                Job = "job",
                ModelHash = Id(0),
                Clip = 1,
            },
        };

    private static JournalRecord Opened(ulong round) => new() { RoundOpened = new JournalRecord.Types.RoundOpenedRecord { Round = round } };

    private static ByteString Id(int number) => Field.Of(Hash256.Of([(byte)number]));
}
