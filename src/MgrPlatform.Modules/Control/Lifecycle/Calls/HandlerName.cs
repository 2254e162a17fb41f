namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>Identifies a handler of a module in messages.</summary>
/// <param name="Kind">Such as <c>command</c> or <c>schedule</c>.</param>
internal readonly record struct HandlerName(string Kind, string Name)
{
    /// <summary>What the client has asked for, if the handler has many paths. Messages about that request show it.</summary>
    public string? Requested { get; init; }

    public string Shown => Requested ?? Name;

    /// <summary>Whether it handles the requests of clients, which the module's counter of calls includes.</summary>
    public bool IsRequest => Kind is "command" or "route";

    /// <summary>How the module's last error begins.</summary>
    public string Label => IsRequest ? $"'{Shown}'" : ToString();

    public override string ToString() => $"{Kind} '{Shown}'";
}
