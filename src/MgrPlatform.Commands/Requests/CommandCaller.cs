namespace MgrPlatform.Commands;

/// <summary>The sender of a command, and a check of its permissions.</summary>
/// <param name="Entity">The caller's entity name, such as <c>client.admin</c>.</param>
/// <param name="IsAllowed">Decides on a prefix, its arguments and the permission that its declaration asks for.</param>
public sealed record CommandCaller(string Entity, Func<CommandPermission, bool> IsAllowed)
{
    /// <summary>
    /// A local caller with all permissions, such as a client of the admin socket, which only the daemon's user can open.
    /// </summary>
    public static CommandCaller Local { get; } = new("client.admin", static _ => true);

    /// <summary>Where the command came from, for the audit log. Null if the entity identifies the caller.</summary>
    public string? Origin { get; init; }

    /// <summary>The identity of the API key, if the command came through the REST API.</summary>
    public string? ApiIdentity { get; init; }

    /// <summary>The caller in a record or a log line. A local caller has not authenticated as its entity.</summary>
    public string Name => Origin ?? Entity;
}
