namespace DemoFl.Consent;

/// <summary>The names of the node log's fields, for its writer and its readers.</summary>
internal static class LogField
{
    public const string As = "as";
    public const string Attempt = "attempt";
    public const string Author = "author";
    public const string By = "by";
    public const string Bytes = "bytes";
    public const string Decided = "decided";
    public const string Form = "form";
    public const string Id = "id";
    public const string Input = "input";
    public const string Job = "job";
    public const string JobName = "jobName";
    public const string Key = "key";
    public const string Layout = "layout";
    public const string Length = "length";
    public const string Messages = "messages";
    public const string Name = "name";
    public const string Outcome = "outcome";
    public const string Parties = "parties";
    public const string Purpose = "purpose";
    public const string Reason = "reason";
    public const string Round = "round";
    public const string Run = "run";
    public const string Sandbox = "sandbox";
    public const string Server = "server";
    public const string Sha256 = "sha256";
    public const string Slot = "slot";
    public const string Succeeded = "succeeded";
    public const string Task = "task";
    public const string Term = "term";
    public const string To = "to";
    public const string Told = "told";
    public const string Torn = "torn";
    public const string Unrecorded = "unrecorded";
    public const string Where = "where";
}
