namespace DemoFl.Tables;

/// <summary>How to read a value beyond a detection limit, such as &lt;0.5 or &gt;90.</summary>
internal enum CensoredValues
{
    /// <summary>As the limit.</summary>
    Limit,

    /// <summary>As half of a positive lower limit; otherwise as the limit.</summary>
    Half,

    /// <summary>As missing.</summary>
    Missing,
}
