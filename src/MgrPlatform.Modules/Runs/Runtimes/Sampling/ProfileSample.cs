namespace MgrPlatform.Modules.Runs.Runtimes.Sampling;

/// <param name="Stack">Printable code locations, innermost first, or one type. It is empty for an idle event loop.</param>
/// <param name="Value">Microseconds of CPU time, bytes of growth, or 1 for a thread.</param>
/// <param name="Objects">Null if the runtime does not count them.</param>
internal sealed record ProfileSample(string[] Stack, long Value, string Thread, long? Objects);
