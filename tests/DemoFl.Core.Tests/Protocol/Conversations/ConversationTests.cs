namespace DemoFl.Protocol.Tests.Conversations;

/// <summary>
/// Golden tests of the protocol: each file in Scripts lists commands and the exact messages that they cause. A failure names a file with
/// the actual transcript, for intended changes.
/// </summary>
public sealed class ConversationTests
{
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Conversations", "Scripts");

    public static TheoryData<string> Scripts =>
        [.. Directory.GetFiles(Folder, "*.txt").Select(f => Path.GetFileNameWithoutExtension(f)).Order()];

    [Theory]
    [MemberData(nameof(Scripts))]
    public void Script_Replayed_IsSaidWordForWord(string name)
    {
        string[] written = File.ReadAllLines(Path.Combine(Folder, $"{name}.txt"));
        var conversation = new Conversation();
        var said = new List<string>();
        foreach (string line in written.Where(l => !l.StartsWith("    ", StringComparison.Ordinal)))
        {
            said.Add(line);
            if (line.StartsWith("> ", StringComparison.Ordinal))
            {
                said.AddRange(conversation.Do(line[2..]).Select(l => $"    {l}"));
            }
        }

        if (!said.SequenceEqual(written))
        {
            string now = Path.Combine(Path.GetTempPath(), $"{name}.txt");
            File.WriteAllLines(now, said);
            int at = said.Zip(written).TakeWhile(pair => pair.First == pair.Second).Count();
            Assert.Fail($"Line {at + 1} of {name}.txt is said otherwise: {said.ElementAtOrDefault(at)}\nAll that is said now is in {now}.");
        }
    }
}
