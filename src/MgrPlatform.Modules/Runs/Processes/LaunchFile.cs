namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>A file that a runner's process reads when it starts.</summary>
/// <param name="Variable">The environment variable that gets its path. If null, the path replaces the argument that is its name.</param>
internal sealed record LaunchFile(string? Variable, string Name, string Text);
