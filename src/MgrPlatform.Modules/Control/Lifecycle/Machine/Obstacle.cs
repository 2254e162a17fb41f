namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>A fault around a module that keeps it from running. The module is then <i>blocked</i>, and is retried forever.</summary>
/// <param name="Text">It stays the same between attempts, because a health check shows it.</param>
/// <param name="IsDisk">It is this manager's own disk, so another manager may be able to run the module.</param>
/// <param name="IsSuspected">Nothing confirms it, so the module itself may be at fault.</param>
public sealed record Obstacle(string Text, bool IsDisk = false, bool IsSuspected = false);
