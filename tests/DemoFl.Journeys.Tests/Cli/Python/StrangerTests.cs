using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace DemoFl.Cli.Tests.Python;

/// <summary>Interoperability with stranger.py, a Python node written from the wire protocol specification alone.</summary>
[Slow]
public sealed class StrangerTests : FolderTests
{
    [PythonFact("grpc", "cryptography")]
    public Task Stranger_ComputesThePublishedVectors() =>
        Interpreter
            .RunAsync(Interpreter.Script("stranger_vectors.py"), Messages(), Path.Combine(Repository.Root, "docs", "protocol-vectors.json"))
            .SucceededAsync();

    /// <summary>There are as many slots as nodes, so the Python node is elected.</summary>
    [PythonFact("grpc", "cryptography")]
    public async Task Stranger_AmongProductNodes_TrainsMasksAndLeads()
    {
        using var server = Demofl.Start("server --json --port 0", ["--folder", Folder["run"], .. Small.Job("model=softmax", "leaders=3")]);
        string address = (await server.EventAsync("listening")).Text("address");
        using var ada = Small.Node(Folder, address, "ada");
        using var bob = Small.Node(Folder, address, "bob");
        string output = await Interpreter
            .RunAsync(Interpreter.Script("stranger.py"), Messages(), new Uri(address).Authority, "eve")
            .SucceededAsync();
        Assert.Contains("leads slot", output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Success, (await server.EndAsync()).ExitCode);
        Assert.Equal([3, 3, 3], server.Events("round").Select(r => (int)r["parties"]!));
    }

    /// <summary>Writes the descriptor set of protos/ without needing protoc.</summary>
    private string Messages()
    {
        var files = new List<FileDescriptor>();
        Array.ForEach([V1.CoordinatorReflection.Descriptor, V1.RelayReflection.Descriptor, V1.PeerReflection.Descriptor], Add);
        File.WriteAllBytes(Folder["messages"], new FileDescriptorSet { File = { files.Select(f => f.ToProto()) } }.ToByteArray());
        return Folder["messages"];

        void Add(FileDescriptor file)
        {
            foreach (var imported in file.Dependencies)
            {
                Add(imported);
            }

            if (!files.Contains(file))
            {
                files.Add(file);
            }
        }
    }
}
