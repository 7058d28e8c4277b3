namespace DemoFl.Protocol;

/// <summary>One run of one federation: 128 random bits chosen when its journal is created.</summary>
internal readonly record struct RunId(UInt128 Value)
{
    private readonly Bits128 _value = Value;

    /// <summary>The 128 bits.</summary>
    public UInt128 Value { get => _value; init => _value = value; }

    /// <summary>32 lower-case hex digits.</summary>
    public override string ToString() => Value.ToString("x32");
}
