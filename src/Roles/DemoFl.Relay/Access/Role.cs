namespace DemoFl.Relay.Access;

/// <summary>Whom a method on the gRPC port is for.</summary>
internal enum Role
{
    /// <summary>Nobody, now or ever.</summary>
    Nobody,

    /// <summary>Whoever can connect.</summary>
    Anyone,

    /// <summary>A node that has joined the run: the call names its session.</summary>
    Node,

    /// <summary>An institution that is listed: its TLS certificate holds its key.</summary>
    Institution,

    /// <summary>The server's own user on its machine, and a viewer from any address.</summary>
    Observer,

    /// <summary>A user with any valid token.</summary>
    Viewer,

    /// <summary>A user with an analyst's or administrator's token.</summary>
    Analyst,

    /// <summary>An operator: the call shows the server's admin token, or an administrator's.</summary>
    Operator,
}
