using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Sites;

namespace DemoFl.Hosting.Nodes;

/// <summary>Reloads a policy file when it has changed. A file that cannot be used leaves the earlier policy in force.</summary>
internal sealed class PolicyWatch
{
    private readonly FollowedFile<bool> _file;
    private readonly Action<OwnerPolicy> _apply;
    private readonly Action<string> _tell;
    private readonly Action<string> _warn;

    /// <summary>The values of the policy in force, by key.</summary>
    private Dictionary<string, string> _values;

    /// <param name="path">The file.</param>
    /// <param name="written">Its time of writing when the policy in force was read, or null if that is its present content.</param>
    /// <param name="apply">Puts a policy in force, or throws if it does not fit the node.</param>
    /// <param name="tell">Tells the owner of a policy that has come into force.</param>
    public PolicyWatch(string path, DateTime? written, Action<OwnerPolicy> apply, Action<string> tell)
    {
        _apply = apply;
        _tell = tell;
        _warn = FileWarnings.For(path);
        _values = ValuesIn(path);
        _file = new FollowedFile<bool>(path, Reload, _warn, _ => written is null || written == WrittenAt(path) || Reload(path));
    }

    /// <summary>A file's time of writing. Follows symbolic links, by which Kubernetes updates a mounted file.</summary>
    public static DateTime WrittenAt(string path) => File.GetLastWriteTimeUtc(File.Exists(path) ? Storage.Links.TargetOf(path) : path);

    /// <summary>Called periodically.</summary>
    public void Look() => _ = _file.Current;

    /// <summary>Reads the file now, and returns whether its policy is in force.</summary>
    public bool Reload(string path)
    {
        try
        {
            // An empty policy accepts the most, and is more likely a file that is being written.
            var (policy, keys) = PolicyReader.ReadAll(path);
            if (keys.Count == 0)
            {
                _warn($"The changed policy {path} is empty, so the earlier policy stays in force. Restart the node to run without limits.");
                return false;
            }

            _apply(policy);
            var values = keys.ToDictionary(key => key.Setting.Key, key => key.Value);
            _tell(TextTable.Printable($"Reloaded the policy {path}. It applies from the next job on.{ChangesTo(values)}"));
            WarnOfRemoved(path, values);
            _values = values;
            return true;
        }
        catch (Exception e) when (e is SettingsException or CliException || Refusals.IsExpected(e))
        {
            _warn($"The changed policy {path} cannot be used, so the earlier policy stays in force. {Refusals.Line(e)}");
            return false;
        }
    }

    private static Dictionary<string, string> ValuesIn(string path)
    {
        try
        {
            var (_, keys) = PolicyReader.ReadAll(path);
            return keys.ToDictionary(key => key.Setting.Key, key => key.Value);
        }
        catch (Exception e) when (e is SettingsException or CliException || Refusals.IsExpected(e))
        {
            return [];
        }
    }

    /// <summary>A file that is cut short can be valid, and lack limits or the end of a value.</summary>
    private string ChangesTo(Dictionary<string, string> values)
    {
        var changed = _values.Where(old => values.GetValueOrDefault(old.Key, old.Value) != old.Value);
        return string.Concat(changed.Select(old => $" {old.Key} was {old.Value}, and is now {values[old.Key]}."));
    }

    private void WarnOfRemoved(string path, Dictionary<string, string> values)
    {
        string[] removed = [.. _values.Keys.Except(values.Keys)];
        if (removed is not [])
        {
            string text = $"it no longer sets {Prose.List(removed)}. Check that the file is complete.";
            DiagnosticSink.ReportAgain(NodeCodes.PolicyLimitsRemoved.Of(text).Within(path));
        }
    }
}
