namespace DemoFl.Consent;

/// <summary>The values of <see cref="RecordLine.Event"/>. <see cref="RecordNote"/> describes each.</summary>
internal static class LogKind
{
    public const string Affirmation = "affirmation";
    public const string Announcement = "announcement";
    public const string Answer = "answer";
    public const string Calibration = "calibration";
    public const string Code = "code";
    public const string Decision = "decision";
    public const string Declined = "declined";
    public const string Ended = "ended";
    public const string Finished = "finished";
    public const string Join = "join";
    public const string Joined = "joined";
    public const string Offer = "offer";
    public const string Refusal = "refusal";
    public const string Refused = "refused";
    public const string Reseal = "reseal";
    public const string Sent = "sent";
    public const string Start = "start";
    public const string Sum = "sum";
    public const string Vector = "vector";
}
