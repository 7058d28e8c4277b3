namespace DemoFl.Learning;

/// <summary>
/// The dimensions of a 5x5 convolution with stride 1 and "same" zero padding, on channels-last images. In a padded image one kernel row
/// covers a contiguous window, which shifts by one pixel per output, so no im2col copy is needed.
/// </summary>
internal readonly unsafe record struct ConvolutionShape(int Channels, int Filters, int Height, int Width)
{
    public const int Kernel = 5;
    public const int Taps = Kernel * Kernel;
    public const int Border = Kernel / 2;

    public int Pixels => Height * Width;

    /// <summary>The number of values under one kernel row.</summary>
    public int Window => Kernel * Channels;

    /// <summary>The number of weights per filter.</summary>
    public int FilterLength => Taps * Channels;

    public int WeightCount => Filters * FilterLength;

    /// <summary>The length of a padded row.</summary>
    public int PaddedRow => (Width + (2 * Border)) * Channels;

    /// <summary>The length of a padded image.</summary>
    public int PaddedLength => (Height + (2 * Border)) * PaddedRow;

    /// <summary>Whether a row of a padded image lies outside the padding.</summary>
    public bool IsInside(nint paddedRow) => paddedRow >= Border && paddedRow < Height + Border;

    /// <summary>Copies an image into a padded buffer, leaving the padding untouched.</summary>
    public void Pad(float* image, float* padded)
    {
        for (nint y = 0; y < Height; y++)
            RowOf(image, y).CopyTo(InnerRowOf(padded, y));
    }

    /// <summary>Copies an image out of a padded buffer.</summary>
    public void Unpad(float* padded, float* image)
    {
        for (nint y = 0; y < Height; y++)
            InnerRowOf(padded, y).CopyTo(RowOf(image, y));
    }

    private Span<float> RowOf(float* image, nint y) => new(image + (y * Width * Channels), Width * Channels);

    private Span<float> InnerRowOf(float* padded, nint y) =>
        new(padded + ((y + Border) * PaddedRow) + (Border * Channels), Width * Channels);
}
