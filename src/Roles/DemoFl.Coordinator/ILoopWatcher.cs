using DemoFl.Coordinator.Sessions;

namespace DemoFl.Coordinator;

/// <summary>Observes a coordinator's inputs. Called sequentially from its loop; must return quickly and not throw.</summary>
internal interface ILoopWatcher
{
    /// <summary>Called with each input and the state before the state machine processes it.</summary>
    void Hears(CoordinatorInput input, CoordinatorView before);

    /// <summary>An admitted node sent a message that its role does not permit. The message is ignored.</summary>
    void OutOfRole(Session node, NodeMessage message, string reason);

    /// <summary>The run is over.</summary>
    void Ends(bool succeeded, string reason);
}
