using System.Text.Json.Serialization;

namespace DemoFl.Coordinator.Reports;

/// <summary>The sites in at least one committed round of a model, and the other members.</summary>
internal sealed record ModelSites(
    [property: JsonPropertyName("tookPart")] string[] TookPart,
    [property: JsonPropertyName("absent")] AbsentMember[] Absent
)
{
    /// <summary>Whether a stored list has no null in it.</summary>
    internal bool IsComplete
    {
        get
        {
            if (TookPart is null || Absent is null)
            {
                return false;
            }

            bool areSitesNamed = TookPart.All(name => name is not null);
            return areSitesNamed && Absent.All(member => member is { Name: not null, Reason: not null });
        }
    }

    /// <summary>Adds a round, and returns this instance if nothing changes. A member that was once left out on purpose stays so.</summary>
    public ModelSites With(Participation round)
    {
        string[] tookPart = [.. TookPart.Union(round.Asked).Order(StringComparer.Ordinal)];
        var members = Absent.Where(member => member.IsIntended).Concat(round.NotAsked);
        AbsentMember[] absent =
        [
            .. members.ExceptBy(tookPart, member => member.Name).OrderBy(member => member.Name, StringComparer.Ordinal),
        ];
        return tookPart.SequenceEqual(TookPart) && absent.SequenceEqual(Absent) ? this : new ModelSites(tookPart, absent);
    }
}
