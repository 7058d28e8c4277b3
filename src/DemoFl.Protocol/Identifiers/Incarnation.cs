namespace DemoFl.Protocol;

/// <summary>One life of a process: 128 random bits drawn at its start. Nodes hosted by one process share it.</summary>
public readonly record struct Incarnation(UInt128 Value)
{
    private readonly Bits128 _value = Value;

    /// <summary>The 128 bits.</summary>
    public UInt128 Value { get => _value; init => _value = value; }

    /// <summary>32 lower-case hex digits.</summary>
    public override string ToString() => Value.ToString("x32");
}
