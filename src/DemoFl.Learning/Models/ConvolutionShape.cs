namespace DemoFl.Learning;

/// <summary>
/// The sizes of a 5x5 convolution with stride 1 and zero padding to the same size, on channels-last images. In such an image with a zero border, what one row of the kernel covers is a
/// contiguous piece, a window, and the next pixel's is the same piece moved by one pixel. So no product needs an im2col copy.
/// </summary>
internal readonly unsafe record struct ConvolutionShape(int Channels, int Filters, int Height, int Width)
{
    public const int Kernel = 5;
    public const int Taps = Kernel * Kernel;
    public const int Border = Kernel / 2;

    public int Pixels => Height * Width;

    /// <summary>What one row of the kernel covers.</summary>
    public int Window => Kernel * Channels;

    /// <summary>The weights of one filter.</summary>
    public int FilterLength => Taps * Channels;

    public int WeightCount => Filters * FilterLength;

    /// <summary>A row of an image with its border.</summary>
    public int PaddedRow => (Width + (2 * Border)) * Channels;

    /// <summary>An image with its border.</summary>
    public int PaddedLength => (Height + (2 * Border)) * PaddedRow;

    /// <summary>Whether a row of a padded image is one of the image's own.</summary>
    public bool IsInside(nint paddedRow) => paddedRow >= Border && paddedRow < Height + Border;

    /// <summary>Puts an image into its border, which is left as it is.</summary>
    public void Pad(float* image, float* padded)
    {
        for (nint y = 0; y < Height; y++) RowOf(image, y).CopyTo(InnerRowOf(padded, y));
    }

    /// <summary>Takes an image out of its border.</summary>
    public void Unpad(float* padded, float* image)
    {
        for (nint y = 0; y < Height; y++) InnerRowOf(padded, y).CopyTo(RowOf(image, y));
    }

    private Span<float> RowOf(float* image, nint y) => new(image + (y * Width * Channels), Width * Channels);

    private Span<float> InnerRowOf(float* padded, nint y) => new(padded + ((y + Border) * PaddedRow) + (Border * Channels), Width * Channels);
}
