using System.Numerics;
using System.Text;
using Nethereum.ABI;
using Nethereum.Util;

namespace DemoFl.Market;

/// <summary>Builds calldata with Nethereum's ABI encoder.</summary>
/// <param name="function">The canonical signature, such as <c>earned(uint256,address)</c>.</param>
internal sealed class ContractCall(string function)
{
    public const int WordBytes = 32;

    private readonly List<object> _arguments = [];

    /// <summary>Decodes a word of return data as uint256.</summary>
    public static BigInteger NumberIn(ReadOnlySpan<byte> answer, int word) =>
        new IntType("uint256").Decode<BigInteger>(answer.Slice(word * WordBytes, WordBytes).ToArray());

    /// <summary>The embedded creation bytecode of a contract.</summary>
    public static byte[] BytecodeOf(string contract)
    {
        using var code = new StreamReader(typeof(ContractCall).Assembly.GetManifestResourceStream($"{contract}.hex")!);
        return Convert.FromHexString(code.ReadToEnd().ReplaceLineEndings(""));
    }

    public ContractCall With(BigInteger number) => Add(number);

    public ContractCall With(bool value) => Add(value);

    public ContractCall With(Account account) => Add(account.Address);

    public ContractCall With(ReadOnlySpan<byte> hash) => Add(hash.ToArray());

    public ContractCall With(IEnumerable<BigInteger> numbers) => Add(numbers.ToList());

    public ContractCall With(IEnumerable<Account> accounts) => Add(accounts.Select(a => a.Address).ToList());

    public byte[] ToBytes()
    {
        var types = function.Split(['(', ',', ')'], StringSplitOptions.RemoveEmptyEntries).Skip(1);
        ABIValue[] values = [.. types.Zip(_arguments, (type, value) => new ABIValue(type, value))];
        return [.. Sha3Keccack.Current.CalculateHash(Encoding.ASCII.GetBytes(function)).Take(4), .. new ABIEncode().GetABIEncoded(values)];
    }

    private ContractCall Add(object argument)
    {
        _arguments.Add(argument);
        return this;
    }
}
