namespace MgrPlatform.Modules.Data.Settings;

/// <summary>Runs a module under its language's debugger, without a sandbox, timeouts or resource limits.</summary>
/// <param name="Report">Shows the author how to attach, and when the module waits for that.</param>
public sealed record DebugOptions(Action<string> Report)
{
    /// <summary>Null for a host that runs only one module.</summary>
    public string? Module { get; init; }

    /// <summary>The port on 127.0.0.1; null for the debugger's usual one.</summary>
    public int? Port { get; init; }

    /// <summary>The module is loaded only after a debugger has attached.</summary>
    public bool Waits { get; init; }

    internal bool Covers(string module) => Module is null || Module == module;
}
