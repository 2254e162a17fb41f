namespace MgrPlatform.Modules.Simulation.Scripts;

/// <summary>Ends a script whose expectation is not met.</summary>
internal sealed class ScriptException(string message) : Exception(message);
