namespace DemoFl.Sharing.Tests;

/// <summary>Registers of every width, those that this processor lacks in software.</summary>
internal sealed class RegistersTheoryAttribute : TheoryAttribute
{
    public RegistersTheoryAttribute() =>
        Skip = BitConverter.IsLittleEndian ? null : "the words of a register are not those of the wire, the scalar path serves alone";
}
