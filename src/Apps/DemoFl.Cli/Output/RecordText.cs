using System.Globalization;
using DemoFl.Consent;

namespace DemoFl.Cli.Output;

/// <summary>A line of an owner's record for people, without its time and kind.</summary>
internal static class RecordText
{
    private const int ShortDigits = 8;

    public static string Of(RecordLine line) => line.Event switch
    {
        LogKind.Start => $"{line.Text(LogField.Name)}"
            + $"{(line.Count(LogField.Torn) > 0 ? $"; {line.Count(LogField.Torn)} bytes of an incomplete line were dropped" : "")}",
        LogKind.Join => $"to {line.Text(LogField.Server)}: name, key and proof of node {Short(line, LogField.Id)}",
        LogKind.Joined => $"run {line.Text(LogField.Run)} of server '{line.Text(LogField.Name)}', key {Short(line, LogField.Key)}"
            + JobOf(line)
            + (line.Text(LogField.Where) is { Length: > 0 } filter ? $", rows where {filter}" : ""),
        LogKind.Code => $"run {line.Text(LogField.Run)}: started the code {line.Text(LogField.Sha256)} on {line.Text(LogField.Name)}, "
            + $"sandbox {line.Text(LogField.Sandbox)}",
        LogKind.Refused => line.Text(LogField.Reason),
        LogKind.Decision => $"{line.Text(LogField.Outcome)} by {line.Text(LogField.By)}: {line.Text(LogField.Name)} ({line.Text(LogField.Id)})",
        LogKind.Offer => $"term {line.Text(LogField.Term)}: a public key for slot {line.Text(LogField.Slot)}, for every node",
        LogKind.Answer => $"term {line.Text(LogField.Term)}: a public key to {Receiver(line)}, slot {line.Text(LogField.Slot)}",
        LogKind.Announcement => $"round {line.Text(LogField.Round)}: a sealed nonce to {Receiver(line)}, slot {line.Text(LogField.Slot)}",
        LogKind.Reseal => $"round {line.Text(LogField.Round)}: the sealed seed of slot {line.Text(LogField.Slot)} to its new leader, "
            + $"{Receiver(line)}",
        LogKind.Affirmation => $"round {line.Text(LogField.Round)}, term {line.Text(LogField.Term)}: which leaders it has resealed to, "
            + $"to {Receiver(line)}, slot {line.Text(LogField.Slot)}",
        LogKind.Calibration or LogKind.Vector =>
            $"round {line.Text(LogField.Round)}: {Vector(line)}, {Bytes.Show(line.Count(LogField.Length))}, to {Receiver(line)}, "
                + HashOf(line),
        LogKind.Sum when line.Count(LogField.Attempt) == 0 => $"round {line.Text(LogField.Round)}: as a leader, the locked sum of "
            + $"{line.Text(LogField.Parties)} parties' masks, {Bytes.Show(line.Count(LogField.Length))}, to {Receiver(line)}",
        LogKind.Sum => $"round {line.Text(LogField.Round)}, attempt {line.Text(LogField.Attempt)}: as a leader, the sum of "
            + $"{line.Text(LogField.Parties)} parties' masks, {Bytes.Show(line.Count(LogField.Length))}, to {Receiver(line)}",
        LogKind.Declined => $"round {line.Text(LogField.Round)}: {line.Text(LogField.Reason)}",
        LogKind.Refusal when line.Text(LogField.Job) is not "" => $"job {line.Text(LogField.Job)}; told: {line.Text(LogField.Told)}",
        LogKind.Refusal => $"round {line.Text(LogField.Round)}, as a {line.Text(LogField.As)}; told: {line.Text(LogField.Told)}",
        LogKind.Ended => $"round {line.Text(LogField.Round)}: {line.Text(LogField.Outcome)}"
            + $"{(line.Text(LogField.Parties) is { Length: > 0 } parties ? $", {parties} parties in the sum" : $": {line.Text(LogField.Reason)}")}",
        LogKind.Finished => $"the run {(line.Text(LogField.Succeeded) == "true" ? "succeeded" : "failed")}: {line.Text(LogField.Reason)}",
        _ => line.Fields.ToJsonString(),
    };

    /// <summary>What a vector is in its layout.</summary>
    public static string Vector(RecordLine line) => (line.Text(LogField.Purpose), line.Text(LogField.Layout) == "plain") switch
    {
        _ when line.Text(LogField.Layout) == "ledger" => "unmasked gradient",
        ("calibration", _) => "masked tensor magnitudes",
        ("evaluation", var plain) => $"{(plain ? "unmasked" : "masked")} validation metrics",
        (_, var plain) => plain ? "unmasked update" : "masked vector",
    };

    /// <summary>A line has either the vector's own hash, as for a ledger's gradient, or that of its input.</summary>
    private static string HashOf(RecordLine vector) =>
        vector.Text(LogField.Sha256) is not "" and var own ? $"SHA-256 {own}" : $"for the input {Short(vector, LogField.Input)}";

    private static string JobOf(RecordLine joined)
    {
        string name = joined.Text(LogField.JobName) is not "" and var given ? $" '{given}'" : "";
        string author = joined.Text(LogField.Author) is not "" and var analyst ? $" by {analyst}" : "";
        return joined.Count(LogField.Job) > 0 ? $", job {joined.Count(LogField.Job)}{name}{author}" : "";
    }

    private static string Receiver(RecordLine line) =>
        line.Text(LogField.To) is { Length: > 2 * ShortDigits } id ? id[..ShortDigits] : $"the {line.Text(LogField.To)}";

    private static string Short(RecordLine line, string key) => string.Create(CultureInfo.InvariantCulture, $"{line.Text(key)[..Math.Min(ShortDigits, line.Text(key).Length)]}");
}
