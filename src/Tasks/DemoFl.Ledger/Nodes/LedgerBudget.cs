using System.Globalization;
using System.Text;
using DemoFl.Consent;
using DemoFl.Storage;

namespace DemoFl.Ledger;

/// <summary>
/// Charges a party's gradients at its gate. A decaying schedule is charged once, in advance: its first block costs half of the total
/// anyway, and the accountant would round each of its distinct epsilons up, beyond the total.
/// </summary>
/// <param name="gate">The owner's gate.</param>
/// <param name="terms">The ledger's terms.</param>
/// <param name="blocks">The target height.</param>
/// <param name="receipt">The file that records an advance charge and the last block that used it; null in a local run.</param>
internal sealed class LedgerBudget(AnswerGate gate, LedgerTerms terms, long blocks, string? receipt)
{
    /// <summary>Charges the next gradient, or throws if it must not be computed.</summary>
    /// <param name="remaining">The remaining blocks, including the gradient's.</param>
    public Permit Charge(long remaining)
    {
        long block = blocks - remaining + 1;
        if (terms.Schedule is not { Decays: true } schedule)
        {
            return Permit.ForBlock(gate, block, terms.EpsilonAt(block), remaining);
        }

        string account = $"{terms.Hash} {gate.LogPath}";
        long used = LastBlockUsed(account);

        // A second gradient for a block is not covered by the advance.
        double epsilon;
        if (used == 0)
        {
            epsilon = schedule.SpentAfter(blocks) - schedule.SpentAfter(block - 1);
        }
        else if (block <= used)
        {
            epsilon = schedule.At(block);
        }
        else
        {
            epsilon = 0;
        }

        var permit = Permit.ForBlock(gate, block, epsilon, blocks: 1);
        if (receipt is not null)
        {
            DurableFile.Write(receipt, stream => stream.Write(Encoding.UTF8.GetBytes($"{Math.Max(used, block)} {account}")));
        }

        return permit;
    }

    /// <summary>The last block that used the advance charge; 0 without a valid receipt for this ledger and disclosure log.</summary>
    private long LastBlockUsed(string account)
    {
        if (!File.Exists(receipt))
        {
            return 0;
        }

        string[] fields = File.ReadAllText(receipt).Split(' ', 2);
        if (fields is not [var last, var charged] || charged != account)
        {
            return 0;
        }

        return long.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out long block) ? block : 0;
    }
}
