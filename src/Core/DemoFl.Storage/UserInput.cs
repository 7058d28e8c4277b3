namespace DemoFl.Storage;

/// <summary>
/// Tells an argument that came from a user's file or option from one that came from a bug. This is a mark and not a derived exception,
/// because public APIs throw exactly <see cref="ArgumentException"/>. It is here because every project that reads input references this.
/// </summary>
internal static class UserInput
{
    private const string Mark = "DemoFl.UserInput";

    /// <summary>Marks a check that a user's input can fail. The command then shows its message as the user's mistake.</summary>
    public static ArgumentException DueToInput(this ArgumentException exception)
    {
        exception.Data[Mark] = true;
        return exception;
    }

    public static bool IsDueToInput(this ArgumentException exception) => exception.Data.Contains(Mark);
}
