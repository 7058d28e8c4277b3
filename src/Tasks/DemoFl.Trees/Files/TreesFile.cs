using System.Text;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>Reads tree models from XGBoost files and from a run's checkpoints.</summary>
internal static class TreesFile
{
    /// <summary>Names of the model files that a run writes to its folder.</summary>
    public const string Json = "model.json",
        Binary = "model.ubj";

    /// <summary>Whether a file looks like a tree model; false if it is unreadable.</summary>
    /// <remarks>
    /// A safetensors file starts with an 8-byte header length, whose first byte may be '{'. Its header's '{' at offset 8 tells it apart.
    /// </remarks>
    public static bool IsOne(string path) => IsOne(BeginningOf(path));

    /// <summary>Whether a file is a checkpoint of a tree run.</summary>
    public static bool IsRun(string path) => IsRun(BeginningOf(path));

    /// <summary>Reads a model.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The file is not a tree model, or the model has no schema.</exception>
    public static BoostedTrees Read(string path)
    {
        byte[] file = File.ReadAllBytes(path);
        try
        {
            return Read(file);
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException($"{path}: {e.Message}", e);
        }
    }

    /// <summary>Whether a file's content, or its beginning, looks like a tree model.</summary>
    internal static bool IsOne(byte[] file)
    {
        // A safetensors file starts with the length of its header, whose first byte may be a brace. The header follows at byte 8.
        bool isXgboost = file.Length > 8 && file[0] == '{' && file[8] != '{';
        return IsRun(file) || isXgboost;
    }

    /// <summary>Reads a model from a file's content.</summary>
    internal static BoostedTrees Read(byte[] file)
    {
        if (!IsRun(file))
        {
            return XgboostReader.Read(file);
        }

        if (IsSealed(file))
        {
            throw new InvalidDataException("The trees are encrypted, because the job has model-for parties. Use a party's model.json.");
        }

        return GrownIn(file) ?? throw new InvalidDataException("No tree has grown yet.");
    }

    /// <summary>Whether a file is the checkpoint of a run whose model only the parties can decrypt.</summary>
    internal static bool IsSealed(string path) => IsSealed(BeginningOf(path));

    /// <summary>The model in a run's state; null if there is none yet, it is sealed, or the state is not of a tree run.</summary>
    /// <exception cref="InvalidDataException">The state is malformed.</exception>
    internal static BoostedTrees? GrownIn(ReadOnlyMemory<byte> state)
    {
        if (EarlierTrees.AreIn(state))
        {
            return EarlierTrees.ModelIn(state);
        }

        if (IsJoint(state.Span))
        {
            return VerifiedTreeRun.TreesOf(new SubjectState(state)).Model;
        }

        if (state.Span.StartsWith(PrivateProgress.Name))
        {
            return PrivateProgress.Read(state).Model;
        }

        if (IsRun(state.Span))
        {
            return TreeRun.ModelOf(new SubjectState(state));
        }

        return null;
    }

    internal static bool IsExact(ReadOnlySpan<byte> file) => file.StartsWith(Encoding.ASCII.GetBytes(TreeLogWriter.Name));

    internal static bool IsJoint(ReadOnlySpan<byte> file) => file.StartsWith(Encoding.ASCII.GetBytes(JointProgress.Name));

    private static byte[] BeginningOf(string path)
    {
        try
        {
            byte[] begin = new byte[Math.Max(TreeLogWriter.Name.Length, JointProgress.SealedName.Length)];
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            return begin[..file.ReadAtLeast(begin, begin.Length, throwOnEndOfStream: false)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static bool IsRun(ReadOnlySpan<byte> file) => IsExact(file) || IsJoint(file) || file.StartsWith(PrivateProgress.Name);

    private static bool IsSealed(ReadOnlySpan<byte> file) => file.StartsWith(Encoding.ASCII.GetBytes(JointProgress.SealedName));
}
