using System.Text;

namespace DemoFl.Market;

/// <summary>A transaction was rejected or reverted, and the contract's state is unchanged.</summary>
internal sealed class ContractRefusalException(string message) : Exception(message)
{
    /// <summary>Selector of Error(string), which is followed by offset, length and text.</summary>
    private static readonly byte[] Form = [0x08, 0xc3, 0x79, 0xa0];

    /// <summary>Whether the transaction failed in a block, where a receipt does not tell a revert from a lack of gas.</summary>
    internal bool WasMined { get; init; }

    /// <summary>Decodes the revert reason of a <c>require</c>; null if there is none.</summary>
    internal static string? ReasonIn(ReadOnlySpan<byte> answer)
    {
        const int Start = 4 + 32 + 32;
        return answer.Length > Start && answer.StartsWith(Form)
            ? Encoding.UTF8.GetString(answer.Slice(Start, Math.Min(answer[Start - 1], answer.Length - Start)))
            : null;
    }

    /// <summary>Encodes a revert reason.</summary>
    internal static byte[] DataOf(string reason)
    {
        byte[] text = Encoding.UTF8.GetBytes(reason);
        byte[] data = new byte[Form.Length + (32 * (2 + ((text.Length + 31) / 32)))];
        Form.CopyTo(data, 0);
        data[Form.Length + 31] = 32;
        data[Form.Length + 63] = (byte)Math.Min(text.Length, byte.MaxValue);
        text.CopyTo(data, Form.Length + 64);
        return data;
    }
}
