namespace DemoFl.Protocol;

/// <summary>128 random bits that identify one start of a node. Nodes that share a value hold at most one leader's slot.</summary>
internal readonly record struct Incarnation(UInt128 Value)
{
    private readonly Bits128 _value = Value;

    /// <summary>The 128 bits.</summary>
    public UInt128 Value { get => _value; init => _value = value; }

    /// <summary>32 lower-case hex digits.</summary>
    public override string ToString() => Value.ToString("x32");
}
