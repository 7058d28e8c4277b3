using System.Runtime.Versioning;
using DemoFl.Node.Trainers;

namespace DemoFl.Node.Tests.Trainers;

/// <summary>The node's side of shared memory. The Python trainer's tests transfer whole models.</summary>
[SupportedOSPlatform("linux")]
public sealed class SharedExchangeTests
{
    private const int Length = SharedExchange.MinBytes / sizeof(float);

    private static readonly JobTerms Job = FakeTrainer.Job with { Tensors = new([new TensorShape("w", [Length])]) };

    [LinuxFact]
    public async Task TrainAsync_TrainerCannotOpenTheWindow_StreamsAndOffersAgainOnlyAfterAJoin()
    {
        int offers = 0;
        await using var fake = await StartAsync(
            (_, _) =>
            {
                offers++;
                throw new RpcException(new Status(StatusCode.Unimplemented, ""));
            }
        );
        using var trainer = fake.Trainer("ada");
        float[] model = new float[Length];

        await JoinAndTrainAsync(trainer, model);
        await trainer.TrainAsync(model, Some.Spec(dimension: Length), CancellationToken.None);
        Assert.Equal(1, offers);
        await JoinAndTrainAsync(trainer, model);

        Assert.Equal(2, offers);
        Assert.Equal([3f], model.Distinct());
        Assert.All(fake.Headers, header => Assert.Null(header.Window));
    }

    [LinuxFact]
    public async Task TrainAsync_Window_IsPrivateHasNoPathAndEndsWithTheCall()
    {
        (string Path, string Name, string? Link, UnixFileMode Mode) seen = default;
        await using var fake = await StartAsync(
            async (header, replies) =>
            {
                string path = $"/proc/{header.Window.Process}/fd/{header.Window.File}";
                using var window = File.OpenHandle(path);
                seen = (path, header.Window.Name, new FileInfo(path).LinkTarget, File.GetUnixFileMode(window));
                await replies.WriteAsync(new TrainReply { Filled = SharedExchange.MinBytes });
                await replies.WriteAsync(new TrainReply { Summary = FakeTrainer.GoodSummary() });
            }
        );
        using var trainer = fake.Trainer("ada");

        await JoinAndTrainAsync(trainer, new float[Length]);

        Assert.Equal(($"/memfd:demofl-{seen.Name} (deleted)", UnixFileMode.UserRead | UnixFileMode.UserWrite), (seen.Link, seen.Mode));
        Assert.NotEqual(seen.Link, new FileInfo(seen.Path!).LinkTarget);
    }

    [LinuxFact]
    public async Task TrainAsync_TrainerBreaksTheContract_FailsWithoutStreaming()
    {
        TrainReply filled = new() { Filled = SharedExchange.MinBytes };
        TrainReply summary = new() { Summary = FakeTrainer.GoodSummary() };
        (TrainReply[] Replies, string Words)[] cases =
        [
            ([summary], "did not hand the shared memory over with 262144 bytes"),
            ([new() { Filled = 4 }, summary], "did not hand the shared memory over"),
            ([filled], "sent no summary"),
            ([filled, summary, summary], "sent more after its summary"),
        ];
        var scripts = new Queue<TrainReply[]>(cases.Select(c => c.Replies));
        await using var fake = await StartAsync(
            async (_, replies) =>
            {
                foreach (var reply in scripts.Dequeue())
                {
                    await replies.WriteAsync(reply);
                }
            }
        );
        using var trainer = fake.Trainer("ada");

        foreach (var (_, words) in cases)
        {
            var failure = await Assert.ThrowsAsync<TrainerException>(() => JoinAndTrainAsync(trainer, new float[Length]));
            Assert.Contains(words, failure.Message, StringComparison.Ordinal);
        }

        Assert.Empty(fake.Headers);
    }

    private static Task<FakeTrainer> StartAsync(Func<TrainHeader, IServerStreamWriter<TrainReply>, Task> shared) =>
        new FakeTrainer(FakeTrainer.AddOne) { Shared = shared }.StartAsync();

    private static async Task JoinAndTrainAsync(ExternalTrainer trainer, float[] model)
    {
        Assert.Null(await trainer.ObjectionAsync(Job, CancellationToken.None));
        await trainer.TrainAsync(model, Some.Spec(dimension: Length), CancellationToken.None);
    }
}
