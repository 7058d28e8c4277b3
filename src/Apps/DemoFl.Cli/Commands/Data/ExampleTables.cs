namespace DemoFl.Cli.Commands;

/// <summary>
/// A generator of example tables. The manual quotes results on their rows, so it uses only integers and a fixed random sequence (Park and
/// Miller's MINSTD).
/// </summary>
internal abstract class ExampleTables
{
    private long _state = 1;

    protected int Uniform(int count)
    {
        _state = _state * 48_271 % int.MaxValue;
        return (int)(_state % count);
    }

    /// <summary>A sum of three uniform draws, which is roughly Gaussian.</summary>
    protected int Bell(int count) => Uniform(count) + Uniform(count) + Uniform(count);
}
