using System.Globalization;

namespace MgrPlatform.Script;

/// <param name="Sdk">The folder of the JavaScript SDK.</param>
/// <param name="Environment">With the variables of the runner protocol.</param>
/// <param name="Print">Takes what is written to stdout (1) and stderr (2).</param>
public sealed record ScriptOptions(string Sdk, IReadOnlyDictionary<string, string> Environment, Action<int, string> Print)
{
    public const string TurnMibVariable = "MGRP_TURN_MIB";

    /// <summary>Why the host cannot use Node.js, as a suffix for the errors that only Jint has. Unset if the manifest chose Jint.</summary>
    public const string ReasonVariable = "MGRP_JINT_REASON";

    /// <summary>The bytes that the engine may allocate before it next waits; null if the process has a memory limit instead.</summary>
    public long? TurnBytes =>
        long.TryParse(Environment.GetValueOrDefault(TurnMibVariable), CultureInfo.InvariantCulture, out var mib) ? mib << 20 : null;
}
