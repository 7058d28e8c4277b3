namespace DemoFl.Wire.Tests;

public class PartyRecordsTests
{
    [Fact]
    public void FromWire_ASettledSet_KeepsTheMissingSites()
    {
        var record = new PartyRecord(Parties: default)
        {
            IsFixed = true,
            TooSmall = new(["west"]),
            Away = new(["far"]),
        };

        Assert.Equal(record, PartyRecords.FromWire(PartyRecords.ToWire(record)));
    }
}
