using DemoFl.Cli;
using DemoFl.Cli.Commands;
using DemoFl.Sites;

namespace DemoFl.JobCode.Tests;

/// <summary>The base of tests that define runtimes in a node's configuration.</summary>
public abstract class RuntimeFolderTests : CodeFolderTests
{
    private protected string Configure(string yaml)
    {
        Write("rows", "");
        return Write("node.yaml", $"name: north\nserver: http://127.0.0.1:1\nkeys: keys\ndata: code:rows\n{yaml}\n");
    }

    private protected DataSettings Read(string yaml)
    {
        var node = new NodeCommand();
        return node.DataOf(new ProgramCommand(node.Build()).Read(["node", $"--config={Configure(yaml)}"]));
    }
}
