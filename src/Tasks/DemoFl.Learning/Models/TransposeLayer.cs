namespace DemoFl.Learning;

/// <summary>Turns each example's [rows x columns] into [columns x rows]: channels-first images into channels-last ones, and back.</summary>
internal sealed unsafe class TransposeLayer(int rows, int columns) : Layer(rows * columns, rows * columns)
{
    protected override void Forward(in LayerPass pass, in Part part) =>
        Transpose(pass.Input, pass.Output, part.Of(pass.Examples), rows, columns);

    protected override void Backward(in LayerPass pass, in Part part) =>
        Transpose(pass.OutputGradient, pass.InputGradient, part.Of(pass.Examples), columns, rows);

    private static void Transpose(float* from, float* to, (int Begin, int End) examples, int rows, int columns)
    {
        for (nint example = examples.Begin; example < examples.End; example++)
        {
            var first = example * rows * columns;
            Transposition.Copy(new Matrix(from + first, rows, columns), new Matrix(to + first, columns, rows));
        }
    }
}
