namespace DemoFl.Trees;

/// <summary>Record types of a tree run's log.</summary>
internal enum TreeLogRecord : byte
{
    Level = 3,
    Quality = 4,

    /// <summary>The byte <see cref="TreeLogWriter.SpreadFormat"/>, then a <see cref="SpreadRecord"/>.</summary>
    Spread = 5,

    /// <summary>The base score, and edges or a finer grid per feature.</summary>
    Bins = 6,

    /// <summary>The persons of each class at all parties, rounded down. A stored log may lack it.</summary>
    Census = 7,

    /// <summary>The whole <see cref="ScoreRanking"/> after one of its rounds.</summary>
    Ranking = 16,
}

/// <summary>The first byte of each open node's decision in a <see cref="TreeLogRecord.Level"/> record.</summary>
[Flags]
internal enum DecisionFlags : byte
{
    Leaf = 0,
    Split = 1,
    MissingLeft = 2,
    MeasuresLeft = 4,
    Categorical = 8,
}
