namespace DemoFl.Protocol;

/// <summary>A node's release, as far as it changes the rounds. It follows from the join request. Later ones compare greater.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum NodeRelease
{
    /// <summary>Release 1 or 2, before version 0.3: knows neither <see cref="RoundDetails"/> nor protection levels.</summary>
    Release2,

    /// <summary>Release 3: knows only fixed bins, row draws and metrics for tables.</summary>
    Release3,

    /// <summary>Knows every round of this release.</summary>
    Current,
}

public abstract partial record CoordinatorInput
{
    public sealed partial record NodeArrived
    {
        /// <summary>Whether <see cref="Release"/> is <see cref="NodeRelease.Release2"/>.</summary>
        public bool IsLegacy
        {
            get => Release == NodeRelease.Release2;
            init => Release = value ? NodeRelease.Release2 : NodeRelease.Current;
        }
    }
}
